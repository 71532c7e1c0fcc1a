// Approvals: one queue for every signer. #approvals/12 opens an item; on a phone it then replaces the list.
import { h, reload } from '../../dom.js';
import { DAY, t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { forgetComparison } from '../accounting/closing.js';
import { head, split, tabs } from '../parts.js';
import { dayOfIso, isIsoDay } from '../reports/fields.js';
import { mayOpen } from '../screens.js';
import { holds, user } from '../user.js';
import { itemCard, loadItem } from './item.js';
import { queueCard } from './queue.js';
import { describeItems } from './wording.js';

const TABS = ['mine', 'others', 'history'];
/** The offices that see the queue and sign nothing in it. */
const WATCHERS = ['auditor', 'engaged'];

/** `suggested` is open without being named in the route. It stays, so that the screen says who has decided it. */
const state = { tab: null, skip: 0, suggested: null, until: '' };
/** A time in seconds that no block has. */
const NEVER = 2 ** 40 - 1;

export function enter() {
  state.suggested = null;
  forgetComparison();
}

export const loadBadge = async () => (await call('staff_countApprovals', { officer: me.address })).count;

/** @param {string[]} rest a tab, or the name of the item that is open */
export async function load([asked]) {
  const named = !TABS.includes(asked) && asked;
  if (asked && !named && asked !== state.tab) Object.assign(state, { tab: asked, skip: 0 });
  state.tab ??= user.offices.every((office) => WATCHERS.includes(office)) ? 'others' : 'mine';
  const { tab, skip, until } = state;
  const before = isIsoDay(until) ? (dayOfIso(until) + 1) * DAY - me.coop.utcOffset : NEVER;
  const page = await call('staff_listApprovals', { officer: me.address, tab, skip, before });
  if (skip && !page.items.length) turn(0);
  state.suggested ??= page.items[0]?.item;
  const name = named || state.suggested;
  const [items, open] = await Promise.all([describeItems(page.items), name && loadItem(name)]);
  return { ...page, items, open, tab, skip, until, isNamed: Boolean(named) };
}

function turn(skip) {
  state.skip = skip;
  reload();
}

/** @param {string} until the last day of the history, or nothing for today */
function endHistory(until) {
  Object.assign(state, { until, suggested: null });
  turn(0);
}

export function view(data) {
  const { open, tab, isNamed } = data;
  /** @returns {[string, any]} */
  const label = (one) => [`approvals/${one}`, [t(`approvals.tab.${one}`), data[one] > 0 && ` ${data[one]}`]];
  const queue = queueCard(data, turn, endHistory);
  return h(
    isNamed ? 'div.approvals.shows-item' : 'div.approvals',
    head(
      t('staff.menu.approvals'),
      tabs(TABS.map(label), `approvals/${tab}`),
      h('a.button.quiet.back', { href: '#approvals' }, t('approvals.back')),
      holds('board') && mayOpen('actions') && h('a.button.second', { href: '#actions' }, t('approvals.newResolution')),
    ),
    open ? split(queue, itemCard(open), 'wide') : queue,
  );
}
