// What the co-op offers and charges: the tabs Products and Charges.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { percent, t } from '../../i18n.js';
import { findMethod, listPaged } from '../../methods/book.js';
import { capital, show } from '../../methods/values.js';
import { amount, price } from '../../money.js';
import { ask, call } from '../../rpc.js';
import { openForm } from '../actions/form.js';
import { list } from '../list.js';
import { panel } from '../parts.js';

/** A link to the form of a new item. */
export const newLink = (form) => h('a.button.second', { href: `#products/new/${form}` }, t(`products.new.${form}`));

/** A link to the form that changes an item. */
export const changeLink = (form, item = '', text = t('products.change')) =>
  h('a', { href: `#products/change/${form}/${encodeURIComponent(item)}` }, text);

/** @returns {import('../list.js').Column} */
export const actionsColumn = (cell) => ({ key: 'actions', label: t('products.actions'), kind: 'actions', cell });

/**
 * A column that shows an argument of a method, with its label and in its words.
 * @returns {import('../list.js').Column}
 */
export function argumentColumn(method, name) {
  const field = findMethod(method).fields.find((one) => one.name === name);
  const cell = (row) =>
    capital(show({ lists: {} }, field, row[name], { asset: { field: { kind: 'asset' }, value: row.asset } }));
  if (field.form === 'money')
    return { key: name, label: field.label, kind: 'amount', cell: (row) => amount(row[name], row.asset) };
  return { key: name, label: field.label, value: cell };
}

const columnsOf = (method, ...names) => names.map((name) => argumentColumn(method, name));

export async function loadProducts() {
  const [{ loans, savings }, shares] = await Promise.all([
    ask({ loans: ['lending_products'], savings: ['savings_products'] }),
    listPaged('shares_classes', {}, 'class'),
  ]);
  const withRates = async (one) => ({ ...one, ...(await call('savings_rates', { product: one.product }))[0] });
  return { loans: loans.filter((one) => one.isOpen), savings: await Promise.all(savings.map(withRates)), shares };
}

const section = (id, form, columns, rows) =>
  panel(
    t(`products.${id}`),
    newLink(form),
    list({ id, title: t(`products.${id}`), columns, rows, empty: t('products.none') }),
  );

export function productsView({ loans, savings, shares }) {
  const close = ({ product }) =>
    button(t('products.close'), () => openForm('lending.close_product', { product }), 'link');
  const term = {
    key: 'rowsMax',
    label: t('label.rows'),
    value: (row) => t('products.upTo', { least: row.rowsMin, most: row.rowsMax }),
  };
  return [
    section(
      'loans',
      'loan',
      [
        ...columnsOf('lending.create_product', 'name', 'ratePpm', 'method'),
        term,
        ...columnsOf('lending.create_product', 'principalMin', 'principalMax'),
        actionsColumn((row) => [changeLink('loan', row.product), close(row)]),
      ],
      loans,
    ),
    section(
      'savings',
      'savings',
      [
        ...columnsOf('savings.create_product', 'name', 'rates', 'kind', 'minimum'),
        actionsColumn((row) => changeLink('savings', row.product)),
      ],
      savings,
    ),
    section(
      'shares',
      'shares',
      [
        ...columnsOf('shares.create_class', 'name', 'minimum', 'maximum', 'par'),
        actionsColumn((row) => changeLink('shares', row.class)),
      ],
      shares,
    ),
  ];
}

export const loadCharges = () => ask({ 'charges?': ['charges_inForce'] });

export function chargesView({ charges }) {
  const priceOf = (row) =>
    row.bands.length ? t('products.byBands') : row.ratePpm ? percent(row.ratePpm) : price(row.amount, row.asset);
  const end = ({ charge }) => button(t('products.end'), () => openForm('charges.end_charge', { charge }), 'link');
  const columns = [
    ...columnsOf('charges.create_charge', 'name', 'on'),
    { key: 'price', label: t('products.price'), value: priceOf },
    ...columnsOf('charges.create_charge', 'taxBp', 'to'),
    actionsColumn((row) => [changeLink('charge', row.charge), end(row)]),
  ];
  const title = t('products.tab.charges');
  return panel(
    title,
    newLink('charge'),
    list({ id: 'charges', title, columns, rows: charges ?? [], empty: t('products.noCharges') }),
  );
}
