// The forms of the member who is at the counter: #counter/member/loan is that member's own screen #loan.
import { act } from '../../act.js';
import * as charges from '../../charges/screen.js';
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import * as leaving from '../../leaving/screen.js';
import { me, visit } from '../../me.js';
import * as module from '../../modules/screen.js';
import { card } from '../../parts.js';
import * as payroll from '../../payroll/screen.js';
import { ask } from '../../rpc.js';
import * as decide from '../../screens/decide.js';
import * as loan from '../../screens/loan.js';
import * as savings from '../../screens/savings.js';
import * as shares from '../../screens/shares.js';
import { personOf } from '../members/profile.js';
import { banner, tabs } from '../parts.js';
import { personText } from '../people.js';
import { SCREENS } from '../screens.js';
import * as ballot from './agenda.js';
import { SERVING, endServing } from './customer.js';
import { FORMS } from './file.js';

const other = {
  load: () => ask({ recovery: ['recovery_recovery', { account: visit.customer.address }] }),
  view: ({ recovery }) => [
    h('h1', t('counter.form.other')),
    card(
      null,
      h(
        'div.counter-choices',
        signButton(t('stayActive'), () => act([['members.stay_active']]), 'second'),
        recovery && signButton(t('counter.cancelRecovery'), () => act([['recovery.cancel']]), 'second'),
        h('a.button.second', { href: '#decide' }, t('way.decide')),
        h('a.button.second', { href: '#charges' }, t('charges')),
        me.coop.modules?.map(({ name, title }) => h('a.button.second', { href: `#module/${name}` }, title)),
      ),
    ),
  ],
};

/** @type {Record<string, {load: (rest: any) => Promise<any>, view: (data: any) => any}>} */
const MEMBER_SCREENS = { loan, savings, shares, leaving, payroll, ballot, decide, charges, module, other };

// It runs before the back office reads the route. The member's links stay within the visit, and any other ends it.
addEventListener('hashchange', () => {
  const route = location.hash.slice(1);
  const [name] = route.split('/');
  if (!visit.customer || route.startsWith(SERVING)) return;
  if (Object.hasOwn(MEMBER_SCREENS, name)) return history.replaceState(null, '', `#${SERVING}/${route}`);
  if (!Object.hasOwn(SCREENS, name)) history.replaceState(null, '', `#members/${visit.customer.member}`);
  endServing();
});

/** @param {string[]} rest */
export async function load([asked, ...rest]) {
  const [{ customer }, name] = [visit, Object.hasOwn(MEMBER_SCREENS, asked ?? '') ? asked : 'other'];
  return { address: customer?.address, name, data: customer && (await MEMBER_SCREENS[name].load(rest)) };
}

export function view({ address, name, data }) {
  const { customer } = visit;
  if (!customer || customer.address !== address) return [h('h1', t('staff.menu.counter')), h('p', t('counter.ended'))];
  const finish = h('a', { href: `#members/${customer.member}` }, t('counter.finish'));
  return [
    banner('warn', t('counter.serving', { name: personText(personOf(customer.file)) }), finish),
    tabs(
      FORMS.map((form) => [`${SERVING}/${form}`, t(`counter.form.${form}`)]),
      `${SERVING}/${name}`,
    ),
    h('div.stack.member-screen', MEMBER_SCREENS[name].view(data)),
  ];
}
