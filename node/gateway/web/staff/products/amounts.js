// The five limits on officers: those in force, or those that the co-op would get by adopting them.
import { button } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { findMethod } from '../../methods/book.js';
import { price } from '../../money.js';
import { call } from '../../rpc.js';
import { openForm } from '../actions/form.js';
import { panel } from '../parts.js';

const CONTROLS = 52;

export const loadAmounts = () => call('controls_getAmounts', { asset: me.asset });

/** Whether a call upgrades internal control to a version with the five limits. */
export const isAdoption = ({ name, values }) =>
  name === 'registry.upgrade' && Number(values.contract) === CONTROLS && values.version > 1;

export function describeAmounts(amounts) {
  const fields = findMethod('controls.set_amounts').fields.filter(({ name }) => name !== 'asset');
  const line = ({ name, label }) =>
    h(
      'li',
      h('span', label, h('small.soft', ' · ', t(`products.amounts.${name}`))),
      h('b', price(amounts[name])),
    );
  return [
    h('p.soft', t(amounts.isInForce ? 'products.amounts.note' : 'products.amounts.adoption')),
    !amounts.isInForce && h('p.soft', t('products.amounts.manager')),
    h('ul.lines', fields.map(line)),
  ];
}

export function amountsPanel(amounts) {
  const change = () => openForm('controls.set_amounts', { asset: me.asset }, { filled: amounts });
  const action = amounts.isInForce && button(t('products.amounts.change'), change, 'second');
  return panel(t('products.amounts'), action, describeAmounts(amounts));
}
