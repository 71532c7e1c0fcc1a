// My keys: #keys. Directors and supervisors also see whose keys are not confirmed, and directors can confirm them.
import { act } from '../../act.js';
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { codeCard, ownKeys } from '../../officer/own_keys.js';
import { policyCode, toBytes } from '../../officer/policy.js';
import { hint, icon, row, rows } from '../../parts.js';
import { call } from '../../rpc.js';
import { banner, head, panel, split } from '../parts.js';
import { personText } from '../people.js';
import { holds, user } from '../user.js';

const listColleagues = () => user.unconfirmed.filter((one) => one !== user.address);

export async function load() {
  const keysOf = (officer) => call('controls_keys', { officer });
  const [{ policy }, office, colleagues] = await Promise.all([
    call('auth_account', { address: me.address }),
    user.hasSpare === null ? null : keysOf(me.address),
    Promise.all(listColleagues().map(keysOf)),
  ]);
  return { policy, office, colleagues: colleagues.filter(Boolean) };
}

function colleague({ officer, policy }) {
  const confirm = () =>
    act([['controls.confirm_keys', { officer, policy: toBytes(policy) }]], {
      names: { policy: policyCode, officer: personText },
      more: ([{ values }]) => [codeCard(values.policy), hint(t('keys.confirm.note'))],
    });
  return row({
    sign: icon('phone'),
    title: personText(officer),
    end: policy && holds('board') && signButton(t('keys.confirm'), confirm, 'quiet'),
  });
}

export const view = ({ colleagues, policy, office }) => [
  head(t('staff.menu.keys')),
  split(
    panel(t('keys'), null, ownKeys({ policy, office })),
    colleagues.length > 0 && panel(t('keys.colleagues'), null, rows(colleagues.map(colleague))),
  ),
];

/** The warnings that every other screen shows. */
export function keyWarnings() {
  const link = () => h('a', { href: '#keys' }, t('staff.menu.keys'));
  const who = listColleagues().map((one) => personText(one));
  return [
    who.length > 0 && banner('bad', t('keys.colleagues.warning', { who: who.join(t('staff.comma')) }), link()),
    user.hasSpare === false && banner('warn', t('keys.noSpare'), link()),
  ];
}
