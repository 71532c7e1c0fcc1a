// Withdrawals and transfers. Money leaves an account only with the member's signature: by phone, or by letter.
import { act } from '../../act.js';
import { parseAddress } from '../../address.js';
import { readText } from '../../calls.js';
import { hex, random, utf8 } from '../../codec.js';
import { Occasion } from '../../constants.js';
import { clearDraft, draft, form, textField, write } from '../../controls.js';
import { h } from '../../dom.js';
import { dateOfDay, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price, symbol } from '../../money.js';
import { hint } from '../../parts.js';
import { Refused, ask } from '../../rpc.js';
import { accountName } from '../../statement/document.js';
import { banner } from '../parts.js';
import { memberPicker, pickedMember } from '../people.js';
import { SLIP_BYTES_MAX, limitedField } from '../till/moves.js';
import { pendingItem } from '../till/pending.js';
import { issueReceipt, numberingCalls } from '../till/receipts.js';
import { nameIn, saying } from '../till/saying.js';
import { holds } from '../user.js';
import { actByLetter, codeField } from './letters.js';
import { paperSwitch, slipDayField } from './paper.js';
import { identity, personOf } from './profile.js';

const keyOf = ({ kind, number }) => `${kind}-${number}`;

/** A list to choose from; the options are [item, text]. Returns the chosen item and the field. */
function select(name, label, options, usual = options[0]) {
  const [chosen] = options.find(([one]) => keyOf(one) === draft[name]) ?? usual;
  const option = ([one, text]) => h('option', { value: keyOf(one), selected: one === chosen }, text);
  const onchange = ({ target }) => write(name, target.value);
  return [
    chosen,
    h('label.field', h('span', label), h('select', { id: `field-${name}`, onchange }, options.map(option))),
  ];
}

const countMovable = ({ available, underLien }) => BigInt(available) + BigInt(underLien);

function chooseSource({ accounts }) {
  const options = accounts
    .filter((one) => one.kind === 'current' || countMovable(one) > 0n)
    .map((one) => [one, t('members.withAvailable', { account: accountName(one), sum: amount(one.available) })]);
  return select(
    'source',
    t('members.from'),
    options,
    options.find(([one]) => BigInt(one.available) > 0n),
  );
}

/** All money leaves by the current account, in which a lien must be covered before any can. */
const drawOn = (source, sum) =>
  source.kind === 'savings' ? [['savings.withdraw', { account: source.number, amount: sum }]] : [];

const findDrawing = (calls) => calls.find(({ name }) => name === 'savings.withdraw');

function nameAccount({ accounts, loans }, kind, number) {
  const found = [...accounts, ...loans.map((one) => ({ ...one, kind: 'loan', number: one.loan }))].find(
    (one) => one.kind === kind && one.number === number,
  );
  return accountName(found ?? { kind, number });
}

/** The account on which some calls draw, and what more they move to the current account than they pay. */
function readSource(file, calls, paid) {
  const drawing = findDrawing(calls)?.values;
  if (!drawing) return { account: accountName({ kind: 'current' }), note: '' };
  const rest = BigInt(drawing.amount) - paid;
  return {
    account: nameAccount(file, 'savings', drawing.account),
    note: rest > 0n ? ` ${t('members.movesForLien', { sum: price(rest) })}` : '',
  };
}

const sayWithdrawal = (file) =>
  saying({
    method: 'assets.cash_out',
    word({ values }, calls, tense) {
      const { account, note } = readSource(file, calls, BigInt(values.amount) + BigInt(values.charges ?? 0));
      const gaps = { sum: price(values.amount, values.asset), account, who: nameIn(values.member, personOf(file)) };
      const charged = values.charges ? ` ${t('members.chargesAre', { sum: price(values.charges, values.asset) })}` : '';
      return t(`members.withdraw.${tense}`, gaps) + charged + note;
    },
    covers: (other, _, calls) => other === findDrawing(calls) || other.name === 'assets.confirm_cash',
  });

/** @param {string} method of the last call, which pays the money in */
const sayTransfer = (file, method, products, payee) =>
  saying({
    method,
    word({ name, values, actor }, calls, tense) {
      const targets = {
        'savings.withdraw': () => accountName({ kind: 'current' }),
        'savings.deposit': () => nameAccount(file, 'savings', values.account),
        'savings.open': () =>
          t(
            'members.newAccount',
            products.find((one) => one.product === values.product),
          ),
        'shares.pay_instalment': () => nameAccount(file, 'shares', values.class),
        'lending.repay': () => nameAccount(file, 'loan', values.loan),
        'assets.transfer': () => nameIn(values.to, payee),
      };
      const { account, note } = readSource(file, calls, BigInt(values.amount));
      const gaps = { sum: price(values.amount, values.asset), from: account, to: targets[name]() };
      return t(`members.transfer.${tense}`, { ...gaps, who: nameIn(actor, personOf(file)) }) + note;
    },
    covers: (other, _, calls) => other === findDrawing(calls),
  });

const ending = ({ member }) => ({
  done: clearDraft,
  finish: ({ height, index }) => issueReceipt({ member, height, index }),
});

async function withdraw(file, counter, source, { sum, code }) {
  const question = { on: Occasion.CASH_OUT, asset: me.asset, amount: String(sum), product: null };
  const { quote } = await ask({ 'quote?': ['charges_quote', question] });
  const charges = BigInt(quote?.total ?? 0);
  if (sum + charges > BigInt(source.available))
    throw new Refused('members.withCharges', {
      data: { params: { charges: price(charges), sum: price(source.available) } },
    });
  const request = {
    cashier: parseAddress(me.address),
    asset: me.asset,
    amount: sum,
    ref: utf8(hex(random(4)).slice(2).toUpperCase()),
  };
  const calls = [
    ...drawOn(source, sum + charges + BigInt(source.underLien)),
    charges ? ['assets.cash_out_with_charges', { ...request, charges }] : ['assets.cash_out', request],
  ];
  const more = () => hint(t('till.payOut.note'));
  const slip = { say: sayWithdrawal(file), ...ending(file), more, label: t('members.withdraw.post') };
  await actByLetter(file, code, calls, slip, { paysCash: true, byTeller: numberingCalls(counter, file.address) });
}

function enterPaperWithdrawal(file, source, { sum, slip, slipDay }) {
  const member = parseAddress(file.address);
  const terms = { member, asset: me.asset, amount: sum, slip: utf8(slip), savingsAccount: source.number, day: slipDay };
  const word = ({ values }, _, tense) =>
    t(`members.paper.withdrawal.${tense}`, {
      sum: price(values.amount, values.asset),
      who: nameIn(values.member, personOf(file)),
      account: nameAccount(file, values.savingsAccount ? 'savings' : 'current', values.savingsAccount),
      slip: readText(values.slip),
      day: dateOfDay(values.day),
    });
  const method = 'teller.enter_paper_withdrawal';
  return act([[method, terms]], { say: saying({ method, word }), more: () => identity(file), ...ending(file) });
}

/**
 * @param {any} file the answer of staff_getMember
 * @param {any} counter the answer of staff_getCounter, with a till
 */
export function withdrawalForm(file, counter) {
  const requests = file.pending.filter((one) => !one.isIn);
  if (requests.length) return requests.map((one) => pendingItem(one, counter, () => identity(file)));
  const byPhone = banner('plain', t('members.withPhone'), t('members.withdraw.byPhone'));
  if (!holds('desk') && !draft.isPaper) return [byPhone, hint(t('members.needsDesk')), paperSwitch(counter)];
  const [source, sourceField] = chooseSource(file);
  const [available, inTill] = [BigInt(source.available), BigInt(counter.till.balance)];
  const [most, tooMuch] = inTill < available ? [inTill, 'till.holdsOnly'] : [available, 'members.onlyAvailable'];
  const fields = [
    limitedField('sum', t('members.withdraw.cash', { symbol: symbol() }), most, tooMuch),
    sourceField,
    ...(draft.isPaper
      ? [textField('slip', t('till.receipt.slip'), SLIP_BYTES_MAX, true), slipDayField(counter)]
      : [codeField(), hint(t('members.code.note')), byPhone]),
  ];
  const review = (values) =>
    draft.isPaper ? enterPaperWithdrawal(file, source, values) : withdraw(file, counter, source, values);
  return [form(fields, t('members.withdraw.review'), review), paperSwitch(counter)];
}

function listDestinations({ accounts, loans }, products, source) {
  const own = accounts.filter((one) => one !== source && !one.matures);
  const owed = loans
    .filter(({ status }) => status === 'active')
    .map((one) => ({ ...one, kind: 'loan', number: one.loan }));
  const opened = products.map((one) => ({ kind: 'product', number: one.product, name: one.name }));
  return [
    ...[...own, ...owed].map((one) => [one, accountName(one)]),
    [{ kind: 'member', number: 0 }, t('members.anotherMember')],
    ...opened.map((one) => [one, t('members.newAccount', one)]),
  ];
}

function payInto({ kind, number }, sum, payee) {
  const calls = {
    savings: ['savings.deposit', { account: number, amount: sum }],
    product: ['savings.open', { product: number, amount: sum }],
    shares: ['shares.pay_instalment', { class: number, amount: sum }],
    loan: ['lending.repay', { loan: number, amount: sum }],
    member: payee && ['assets.transfer', { to: parseAddress(payee.address), asset: me.asset, amount: sum, memo: null }],
  };
  return kind === 'current' ? [] : [calls[kind]];
}

/**
 * @param {any} file
 * @param {any} counter the answer of staff_getCounter
 * @param {any[]} products the savings products that can be opened
 */
export function transferForm(file, counter, products) {
  const byPhone = banner('plain', t('members.withPhone'), t('members.transfer.byPhone'));
  if (!holds('desk')) return [byPhone, hint(t('members.needsDesk'))];
  const [source, sourceField] = chooseSource(file);
  const [target, targetField] = select('target', t('members.to'), listDestinations(file, products, source));
  const payee = target.kind === 'member' ? pickedMember('payee') : null;
  const lacksPayee = target.kind === 'member' && (!payee || payee.member === file.member);
  const passesLien = ['current', 'loan'].includes(target.kind);
  const transfer = async ({ sum, code }) => {
    if (lacksPayee) return write('isChecked', true);
    const drawn = passesLien ? sum : sum + BigInt(source.underLien);
    const calls = [...drawOn(source, drawn), ...payInto(target, sum, payee)];
    const say = sayTransfer(file, calls.at(-1)[0], products, payee);
    const slip = { say, ...ending(file), label: t('members.transfer.post') };
    await actByLetter(file, code, calls, slip, { byTeller: numberingCalls(counter, file.address) });
  };
  const wrong = lacksPayee && (draft.isChecked || payee) && t('members.choosePayee');
  const fields = [
    limitedField(
      'sum',
      t('members.transfer.sum', { symbol: symbol() }),
      passesLien ? countMovable(source) : BigInt(source.available),
      'members.onlyAvailable',
    ),
    sourceField,
    targetField,
    target.kind === 'member' && [
      memberPicker({ name: 'payee', label: t('members.payee'), wrong }),
      payee && wrong && h('p.wrong', wrong),
    ],
    codeField(),
    hint(t('members.code.note')),
    byPhone,
  ];
  return form(fields, t('members.transfer.review'), transfer);
}
