// The accounts at banks and mobile-money operators: `#bank/TAB`. A tab exports `load(rest, accounts)` and `view`.
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { head, tabs } from '../parts.js';
import { forgetReport } from '../reports/long.js';
import { mayOpen } from '../screens.js';
import * as comparison from './comparison.js';
import * as connectors from './connectors.js';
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
  connectors,
  payroll,
  reconciliation,
  comparison,
};

export const enter = forgetReport;

/** @param {string[]} route */
export async function load([wanted, ...rest]) {
  const [linked, all] = await Promise.all([call('bank_listAccounts'), call('bank_listConnectors'), loadPreparers()]);
  const accounts = linked.filter(({ asset }) => asset === me.asset);
  const own = all.filter(({ asset }) => asset === me.asset);
  const names = Object.keys(TABS).filter((name) => name !== 'connectors' || own.length > 0);
  const tab = accounts.length ? (names.includes(wanted) ? wanted : 'statements') : null;
  return { tab, names, rest, accounts, connectors: own, ...(await TABS[tab]?.load(rest, accounts)) };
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
        data.names.map((name) => [`bank/${name}`, t(`bank.tab.${name}`)]),
        `bank/${data.tab}`,
      ),
  ),
  data.tab !== 'connectors' && connectors.connectorNotice(data.connectors),
  data.tab ? TABS[data.tab].view(data) : noAccounts(),
];
