// The income and expense accounts that the co-op has named, and the resolution that adds or renames one.
import { form, textField } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { ask } from '../../rpc.js';
import { review } from '../actions/review.js';
import { list } from '../list.js';
import { panel, split } from '../parts.js';
import { capitalised, selectField, selected } from '../reports/fields.js';
import { holds } from '../user.js';

const EXPENSES = 5020;
const NAME_BYTES_MAX = 64;

export const loadChart = () => ask({ chart: ['staff_getChartOfAccounts', { asset: me.asset }] });

const numberOf = ({ code, sub }) => `${code}.${sub}`;

function accountList(rows, parents) {
  const title = t('accounting.tab.accounts');
  const parentOf = (row) => capitalised(parents.find(({ code }) => code === row.code).name);
  const columns = [
    { key: 'number', label: t('accounting.number'), value: numberOf },
    { key: 'name', label: t('accounting.accountName') },
    { key: 'parent', label: t('accounting.partOf'), value: parentOf },
  ];
  const empty = t('accounting.empty.accounts');
  return panel(title, null, list({ id: 'accounts', title, rows, key: numberOf, empty, columns }));
}

function nameForm(rows, parents) {
  const ordered = [...parents].sort((a, b) => Number(b.code === EXPENSES) - Number(a.code === EXPENSES));
  const options = [
    ...ordered.map((one) => [numberOf(one), t('accounting.addWithin', one)]),
    ...rows.map((one) => [numberOf(one), t('accounting.rename', one)]),
  ];
  function submit({ name }) {
    const [code, sub] = selected('named', options).split('.').map(Number);
    return review([['treasury.name_account', { asset: me.asset, class: code, sub, name }]]);
  }
  const items = [
    selectField('named', t('accounting.account'), options),
    textField('name', t('accounting.accountName'), NAME_BYTES_MAX, true),
    h('p.soft.small', t('accounting.nameIsPublic')),
  ];
  return panel(t('accounting.nameAccount'), null, form(items, t('accounting.requestName'), submit));
}

export function chartTab({ chart: { named, parents }, access }) {
  if (!parents.length) return h('p.empty', t('accounting.noNames'));
  const rows = named.filter((row) => parents.some(({ code }) => code === row.code));
  const accounts = accountList(rows, parents);
  return access.preparesAll || holds('board') ? split(accounts, nameForm(rows, parents)) : accounts;
}
