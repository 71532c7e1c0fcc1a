// Guarantees on the screen of loans: asking a member, answering a request, and who guarantees what.
import { act } from '../act.js';
import { amountField, askButton, choice, draft, numberField, signButton, write } from '../controls.js';
import { h } from '../dom.js';
import { addTexts, t } from '../i18n.js';
import { inCurrency } from '../me.js';
import { amount, price } from '../money.js';
import { card, facts, figure, hint, initial, row, rows, sum } from '../parts.js';
import { findMember, memberField, namedMember, nameAndNumber } from '../payees.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const person = (one) => ({ sign: one.name ? initial(one.name) : one.member, title: nameAndNumber(one) });

function askGuarantorButton({ loan }) {
  const send = async ({ guarantor, amount }) => {
    const found = await findMember(guarantor);
    await act([['security.request_guarantee', { loan, guarantor: found.member, amount }]], {
      names: { guarantor: () => nameAndNumber(found) },
      more: () => [namedMember(t('guarantee.guarantor'), found), hint(t('guarantee.shown'))],
    });
  };
  const fields = () => [memberField('guarantor', t('guarantee.whom')), amountField('amount', t('guarantee.amount'))];
  return askButton(t('guarantee.ask'), fields, send, 'second');
}

function guarantorRow(one) {
  const { loan, member, state } = one;
  const cancel = () => act([['security.cancel_request', { loan, guarantor: member }]]);
  return row({
    ...person(one),
    note: t(`guarantee.state.${state}`),
    end: [
      sum(state === 'active' ? one.held : one.amount),
      state === 'asked' && signButton(t('cancelRequest'), cancel, 'quiet'),
      state === 'declined' && signButton(t('remove'), cancel, 'quiet'),
    ],
  });
}

/**
 * The guarantors of one of the member's own loans, and the button that asks another.
 * @param {{loan: number}} own
 * @param {{guarantors: any[], mayAsk: number[]}} guarantees the answer of loan_listGuarantees
 */
export function guarantorsOf(own, { guarantors, mayAsk }) {
  const listed = guarantors.filter((one) => one.loan === own.loan);
  return [
    listed.length > 0 && [h('h3', t('guarantee.guarantors')), rows(listed.map(guarantorRow))],
    mayAsk.includes(own.loan) && askGuarantorButton(own),
  ];
}

const mostFree = (accounts) => accounts.reduce((a, b) => (BigInt(a.free) >= BigInt(b.free) ? a : b));

function offerButton(title, accounts, { loan = null, amount: asked = null, firstField = null, more }) {
  const chosen = () => accounts.find((one) => one.account === draft.backing) ?? mostFree(accounts);
  const fields = () => [
    firstField?.(),
    amountField('amount', t('guarantee.amount')),
    choice(
      t('guarantee.backing'),
      accounts.map((one) => [one.account, t('guarantee.free', { name: one.productName, sum: price(one.free) })]),
      chosen().account,
      (account) => write('backing', account),
    ),
  ];
  const offer = (values) => {
    const { account, productName } = chosen();
    return act([['security.offer_guarantee', { loan, account, ...values }]], {
      names: { account: () => productName },
      more,
    });
  };
  return askButton(title, fields, offer, 'second', { amount: asked && amount(asked) });
}

const application = (one) => [
  namedMember(t('guarantee.borrower'), one),
  facts(
    [t('kindOfLoan'), one.productName],
    [t('iNeed'), sum(one.principal)],
    [t('overTime'), t(one.termUnit, { n: one.term })],
    one.purpose && [t('guarantee.purpose'), one.purpose],
  ),
];

/**
 * A card for each request that waits for the member's answer.
 * @param {{requests: any[]}} guarantees
 * @param {any[]} accounts the member's savings accounts
 */
export const requestCards = ({ requests }, accounts) =>
  inCurrency(requests).map((one) => {
    const more = () => application(one);
    const decline = () => act([['security.decline_request', { loan: one.loan }]], { more });
    return card(
      t('guarantee.request'),
      figure(t('guarantee.asked'), one.amount),
      more(),
      hint(accounts.length ? t('guarantee.risk') : t('guarantee.noSavings')),
      accounts.length > 0 && hint(t('guarantee.reversal')),
      h(
        'div.pair',
        accounts.length > 0 && offerButton(t('guarantee.accept'), accounts, { ...one, more }),
        signButton(t('guarantee.decline'), decline, 'second'),
      ),
    );
  });

function givenRow(one) {
  const withdraw = () => act([['security.withdraw_guarantee', { loan: one.loan }]]);
  return row({
    ...person(one),
    note: [t('guarantee.loan', one), ' · ', t(`guarantee.state.${one.state}`)],
    end: [sum(one.held), one.state === 'offered' && signButton(t('guarantee.withdraw'), withdraw, 'quiet')],
  });
}

/**
 * The guarantees that the member gives. Under rules that have no requests, a guarantor types the loan's number.
 * @param {{given: any[], requests: any[], hasRequests: boolean}} guarantees
 * @param {any[]} accounts
 */
export function givenCard({ given, requests, hasRequests }, accounts) {
  if (requests.length && !given.length) return null;
  const byNumber = {
    firstField: () => numberField('loan', t('guarantee.loanNumber'), 1),
    more: () => h('p.notice', t('guarantee.checkNumber')),
  };
  return card(
    t('guarantee.yours'),
    rows(inCurrency(given).map(givenRow), hasRequests ? t('guarantee.howAsked') : t('guarantee.note')),
    !hasRequests && accounts.length > 0 && offerButton(t('guarantee.byNumber'), accounts, byNumber),
  );
}
