// Cash deposits at the desk: whom they credit, where they go, and those that wait for a second count.
import { act, trial } from '../act.js';
import { parseAddress } from '../address.js';
import { readText } from '../calls.js';
import { utf8 } from '../codec.js';
import {
  amountField,
  choice,
  clearDraft,
  draft,
  form,
  numberField,
  openSheet,
  signButton,
  textField,
  write,
} from '../controls.js';
import { h } from '../dom.js';
import { addTexts, counter, dateOfDay, t, who } from '../i18n.js';
import { me } from '../me.js';
import { price } from '../money.js';
import { card, facts, hint, sum } from '../parts.js';
import { call } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

const SLIP_BYTES_MAX = 16;
/** In the order of the contract's targets, which it counts from 1. */
const TARGETS = ['loan', 'savings', 'shares', 'current', 'claim', 'charges'];

const listEvents = (receipt, name) => receipt.events.filter(({ event }) => event === name).map(({ fields }) => fields);

function describeMoves(receipt) {
  const line = ({ target, number, amount }) => [t(`cash.to.${TARGETS[target - 1]}`, { number }), sum(amount)];
  const moves = listEvents(receipt, 'allocated');
  return moves.length > 0 && facts(...moves.map(line));
}

/** The ledger knows no names, so the teller has the member confirm what their phone or letter shows. */
function identify({ address, joinedDay }) {
  const gaps = { letters: address.slice(-4), day: dateOfDay(joinedDay) };
  return h('p.notice', joinedDay ? t('cash.checkMember', gaps) : t('cash.checkApplicant', gaps));
}

async function post(customer, amount, slip, parts) {
  const terms = { member: parseAddress(customer.address), asset: me.asset, amount };
  const calls = [
    customer.canSplit
      ? ['teller.deposit', { ...terms, slip: utf8(slip), parts }]
      : ['assets.cash_in', { ...terms, ref: utf8(slip) }],
  ];
  const { receipt } = await trial(calls);
  const gaps = { sum: price(amount), who: who(customer.address, customer.member), slip };
  await act(calls, {
    say: () => t(slip ? 'cash.depositWithSlip' : 'cash.deposit', gaps),
    more: () => [
      identify(customer),
      describeMoves(receipt),
      listEvents(receipt, 'cashWaits').length > 0 && h('p.notice', t('secondCashier')),
      listEvents(receipt, 'slipUsedElsewhere').length > 0 && h('p.notice', t('cash.slipUsed', gaps)),
    ],
    printed: (posted) => [
      listEvents(posted, 'receiptIssued').map((one) =>
        h('p', t('cash.receipt', { ...one, till: counter(me.address) })),
      ),
      describeMoves(posted),
    ],
    done: clearDraft,
  });
}

function askForParts(customer, amount, slip) {
  const targets = [...customer.targets, { target: 'current', number: 0 }];
  const fields = targets.map(({ target, number, name, due }, at) => {
    const place = [t(`cash.to.${target}`, { number }), name, due > 0 && t('cash.due', { sum: price(due) })];
    const field = amountField(`part${at}`, place.filter(Boolean).join(' · '));
    write(field.name, '');
    return { ...field, read: (typed) => (typed ? field.read(typed) : 0) };
  });
  const submit = (typed) => {
    const parts = targets.map((one, at) => [TARGETS.indexOf(one.target) + 1, one.number, typed[`part${at}`]]);
    return post(
      customer,
      amount,
      slip,
      parts.filter(([, , part]) => part),
    );
  };
  openSheet(t('cash.split'), () => [
    h('p', t('cash.deposit', { sum: price(amount), who: who(customer.address, customer.member) })),
    form([...fields, hint(t('cash.rest'))], t('continue'), submit),
  ]);
}

/** The form for a deposit, and the state of the till. */
export function depositCard({ till, headroom, canSplit }) {
  const take = async ({ member, amount, slip }) => {
    const customer = await call('teller_getCustomer', { officer: me.address, member, asset: me.asset });
    return draft.way === 'split' ? askForParts(customer, amount, slip) : post(customer, amount, slip, []);
  };
  const ways = [
    ['usual', t('cash.usual')],
    ['split', t('cash.choose')],
  ];
  return card(
    t('cash.title'),
    form(
      [
        numberField('member', t('member'), 1),
        amountField('amount', t('amount')),
        textField('slip', canSplit ? t('cash.slipIfAny') : t('slip'), SLIP_BYTES_MAX, !canSplit),
        canSplit && choice(t('cash.creditTo'), ways, draft.way ?? 'usual', (way) => write('way', way)),
      ],
      t('cash.post'),
      take,
    ),
    hint(t('cash.fourEyes', { sum: price(till.fourEyesLimit) })),
    facts(
      [t('cash.inTill'), sum(till.float)],
      [t('cash.tillRoom', { sum: price(till.floatLimit) }), sum(headroom.inTill)],
      [t('cash.leftToday', { sum: price(till.dailyLimit) }), sum(headroom.today)],
      [t('cash.depositsLeft'), headroom.deposits],
      [t('counter'), counter(me.address)],
    ),
  );
}

/** A deposit that waits for its second count. Its own teller can only ask somebody else for that. */
export function pendingDeposit({ hold, member, memberNumber, cashier, amount, ref, receipt }, { canSplit }) {
  const what = t('cash.brought', { who: who(member, memberNumber), sum: price(amount) });
  const sign = (name, text) => () =>
    act([[name, { hold }]], {
      say: (_, { isDone }) => t(`cash.${text}.${isDone ? 'done' : 'effect'}`, { what }),
      printed: describeMoves,
    });
  const confirm = sign(receipt && canSplit ? 'teller.confirm' : 'assets.confirm_cash', 'confirm');
  const isOwn = cashier === me.address;
  return h(
    'div.task',
    h('b', what),
    hint(t('labelled', { label: t('slip'), value: readText(ref) })),
    isOwn && hint(t('secondCashier')),
    (!isOwn || receipt) && signButton(isOwn ? t('cash.askToCount') : t('cash.counted'), confirm),
    receipt && signButton(t('cash.refund'), sign('assets.refund_cash', 'refund'), 'second'),
  );
}
