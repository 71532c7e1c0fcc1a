// The accounts at banks and mobile-money operators: `#bank/TAB`. A tab exports `load(rest, accounts)` and `view`.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { head, tabs } from '../parts.js';
import { forgetReport } from '../reports/long.js';
import { mayOpen } from '../screens.js';
import * as items from './items.js';
import * as payouts from './payouts.js';
import * as payroll from './payroll.js';
import * as reconciliation from './reconciliation.js';
import { loadPreparers } from './roles.js';
import * as statements from './statements.js';

const TABS = {
  statements,
  items,
  payouts,
  payroll,
  reconciliation,
};

export const enter = forgetReport;

/** @param {string[]} route */
export async function load([wanted, ...rest]) {
  const [linked] = await Promise.all([call('bank_listAccounts'), loadPreparers()]);
  const accounts = linked.filter(({ asset }) => asset === me.asset);
  const tab = accounts.length ? (Object.hasOwn(TABS, wanted) ? wanted : 'statements') : null;
  return { tab, rest, accounts, ...(await TABS[tab]?.load(rest, accounts)) };
}

const noAccounts = () =>
  h(
    'section.card',
    h('p.empty', t('bank.noAccounts')),
    mayOpen('products') && h('div.buttons', h('a.button.main', { href: '#products/new/account' }, t('bank.link'))),
  );

export const view = (data) => [
  head(
    t('staff.menu.bank'),
    data.tab &&
      tabs(
        Object.keys(TABS).map((name) => [`bank/${name}`, t(`bank.tab.${name}`)]),
        `bank/${data.tab}`,
      ),
  ),
  data.tab ? TABS[data.tab].view(data) : noAccounts(),
];
