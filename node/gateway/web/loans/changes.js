// Changes to a running loan: a prepayment, a new schedule, and a top-up. They are fetched when somebody asks for one.
import { act, trial } from '../act.js';
import { FIRST_RESULT } from '../calls.js';
import { LendingError, Limit } from '../constants.js';
import { amountField, choice, draft, form, numberField, openSheet, textField, write } from '../controls.js';
import { holder } from '../holder.js';
import { addTexts, t, today } from '../i18n.js';
import { facts, hint, sum } from '../parts.js';
import { call } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

export function prepay({ loan }) {
  const send = ({ amount }) => act([['lending.prepay', { loan, amount }]]);
  write('amount', '');
  openSheet(t('prepay'), () => form([hint(t('prepay.note')), amountField()], t('continue'), send));
}

export function askToReschedule({ loan }) {
  const send = ({ rows }) => act([['lending.ask_plan', { loan, rows }]]);
  const items = () => [hint(t('reschedule.note')), numberField('rows', t('reschedule.rows'), 1)];
  write('rows', '');
  openSheet(t('reschedule'), () => form(items(), t('continue'), send));
}

const split = (principal, payoff, fee, topUpFee) =>
  facts(
    [t('topUp.payoff'), sum(payoff)],
    [t('topUp.fees'), sum(fee)],
    BigInt(topUpFee) > 0n && [t('topUp.fee'), sum(topUpFee)],
    [t('topUp.cash'), sum(BigInt(principal) - BigInt(payoff) - BigInt(fee))],
  );

/** What the offer of a top-up pays off, and what is left for the member. */
export async function describeOffer({ loan, principal }, fee) {
  const terms = await call('lending_topUp', { loan, day: today() });
  const payoff = terms.payoffs.reduce((all, one) => all + BigInt(one.amount), 0n);
  return () => split(principal, payoff, fee, terms.fee);
}

async function apply(loan, terms, values) {
  const asked = { product: terms.product, replaces: [loan], ...values };
  const calls = [
    ['lending.apply_for_top_up', asked],
    ['lending.decide', { loan: FIRST_RESULT }],
  ];
  const { receipt } = await trial(calls);
  if (receipt.code === LendingError.COMMITTEE) calls.pop();
  const { product, replaces, rows, principal } = asked;
  const isPossible = receipt.ok || receipt.code === LendingError.COMMITTEE;
  const quote =
    isPossible &&
    (await call('loan_quote', {
      product,
      replaces,
      rows,
      principal: String(principal),
      income: String(asked.income),
      address: holder().address,
    }));
  await act(calls, {
    names: { product: () => terms.name, replaces: () => loan },
    more: () => split(principal, quote.payoff, quote.fee, quote.topUpFee),
  });
}

export function topUp({ loan, product, topUpProducts }, products) {
  const offered = products.filter((one) => topUpProducts.includes(one.product));
  const chosen = () => offered.find((one) => one.product === (draft.topUp ?? product)) ?? offered[0];
  const items = () => [
    hint(t('topUp.note')),
    offered.length > 1 &&
      choice(
        t('kindOfLoan'),
        offered.map((one) => [one.product, one.name]),
        chosen().product,
        (one) => write('topUp', one),
      ),
    amountField('principal', t('topUp.principal')),
    numberField('rows', t('topUp.rows'), 1),
    amountField('income', t('income')),
    textField('purpose', t('whatFor'), Limit.LOAN_PURPOSE_BYTES, true),
  ];
  for (const name of ['principal', 'income', 'purpose']) write(name, '');
  openSheet(t('topUp'), () => form(items(), t('continue'), (values) => apply(loan, chosen(), values)));
}
