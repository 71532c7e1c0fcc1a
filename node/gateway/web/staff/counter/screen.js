// The screen Counter: #counter/witness, #counter/desk and #counter/meeting, and a member's forms at #counter/member.
import { form } from '../../controls.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { hint } from '../../parts.js';
import { call } from '../../rpc.js';
import { loadPicture } from '../members/files.js';
import { codeField } from '../members/letters.js';
import { head, panel, tabs } from '../parts.js';
import { memberPicker, pickedMember } from '../people.js';
import { holds } from '../user.js';
import { beginServing } from './customer.js';
import * as meeting from './meeting.js';
import * as member from './serving.js';
import * as witness from './waiting.js';

async function openBallots({ code }) {
  const file = await call('staff_getMember', { member: pickedMember('voter').member, asset: me.asset });
  await Promise.all([file.record.details?.photo, file.record.details?.signature].map((one) => loadPicture(one)));
  await beginServing(file, code, 'ballot');
}

const desk = {
  load: async () => null,
  view: () =>
    panel(
      t('counter.nextVoter'),
      null,
      memberPicker({ name: 'voter', label: t('counter.voter') }),
      pickedMember('voter') && form([codeField(), hint(t('members.code.note'))], t('continue'), openBallots),
    ),
};

/** @type {Record<string, {load: (rest: string[]) => Promise<any>, view: (data: any) => any}>} */
const PAGES = { witness, desk, meeting, member };

export const loadBadge = async () => (await witness.listWaiting()).length;

/** @param {string[]} rest */
export async function load([asked, ...rest]) {
  const page = Object.hasOwn(PAGES, asked ?? '') ? asked : 'witness';
  return { page, data: await PAGES[page].load(rest) };
}

export function view({ page, data }) {
  if (page === 'member') return member.view(data);
  /** @returns {[string, string]} */
  const tab = (name) => [`counter/${name}`, t(`counter.tab.${name}`)];
  const names = ['witness', ...(holds('desk') ? ['desk'] : []), 'meeting'];
  return [head(t('staff.menu.counter'), tabs(names.map(tab), `counter/${page}`)), PAGES[page].view(data)];
}
