// The paper slips that the second officer of a cash count checks.
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { price } from '../../money.js';
import { hint, table } from '../../parts.js';
import { ask } from '../../rpc.js';
import { personText } from '../people.js';
import { holds } from '../user.js';

const CHECKERS = ['cashier', 'treasurer', 'manager', 'board', 'supervisors'];

/** The slips of every till that some calls count. @param {import('../../calls.js').ReadCall[]} calls */
export async function loadSlips(calls) {
  const load = async ({ values: { cashier, asset } }) => {
    const { slips } = await ask({ slips: holds(...CHECKERS) && ['counter_listSlips', { cashier, asset }] });
    return slips?.items.map((slip) => ({ ...slip, asset })) ?? [];
  };
  return (await Promise.all(calls.filter(({ name }) => name === 'assets.count_cash').map(load))).flat();
}

/** @param {any[] | false} slips */
export function slipsTable(slips) {
  if (!slips || !slips.length) return null;
  const line = ({ time, address, method, amount, asset }) => [
    date(time, 'hour'),
    personText(address),
    t(`title.${method}`),
    price(amount, asset),
  ];
  const heads = [t('statement.date'), t('counter.member'), t('counter.slips.kind'), t('amount')];
  const title = t('counter.slips');
  return [h('h3', title), hint(t('counter.slips.note')), table(title, heads, slips.map(line))];
}
