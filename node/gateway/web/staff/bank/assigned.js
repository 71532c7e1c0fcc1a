// An assignment in Approvals: where the money would go, in words that come from the signed call.
import { h } from '../../dom.js';
import { hasText, t } from '../../i18n.js';
import { price } from '../../money.js';
import { personText } from '../people.js';
import { mayOpen } from '../screens.js';

/** The kinds of target, by their numbers in protocol/contracts/bank_links.py. */
const KINDS = [null, 'suspense', 'transit', 'general', 'line', 'member', 'shares', 'loan', 'savings', 'reversal'];
const METHODS = ['bank.assign', 'bank.reopen'];

/** Whether calls only assign or correct items, to targets that this page can name. @param {any[]} calls */
export const isAssignment = (calls) =>
  calls.length > 0 && calls.every(({ name, values }) => METHODS.includes(name) && KINDS[values.target?.[0] ?? 1]);

function sayTarget([code, number, sub]) {
  const kind = KINDS[code];
  if (kind === 'general') {
    const name = hasText(`bank.class.${number}`) ? t(`bank.class.${number}`) : '';
    return `${t('bank.way.account')} ${number}${sub ? `.${sub}` : ''} ${name}`.trim();
  }
  const who = ['member', 'shares'].includes(kind) ? personText(number) : '';
  return t(`bank.to.${kind === 'transit' && number ? 'clearing' : kind}`, { n: number, who });
}

/** One call of an assignment as a sentence. @param {import('../../calls.js').ReadCall} call */
export const sayAssignment = ({ name, values: { item, amount, target } }) =>
  name === 'bank.reopen'
    ? t('bank.request.reopen', { n: item })
    : t('bank.request.assign', { n: item, sum: price(amount), where: sayTarget(target) });

/** What an approver reads below the title, with the way to the bank's entry. @param {any[]} calls */
export const describeAssignment = (calls) => [
  calls.length > 1 && calls.map((one) => h('p', sayAssignment(one))),
  mayOpen('bank') && h('p', h('a', { href: `#bank/items/${calls[0].values.item}` }, t('bank.request.entry'))),
];
