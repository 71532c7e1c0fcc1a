// What an executor does for an estate: settle it, and pay the heirs. The back office offers the same at the counter.
import { act, trial } from '../act.js';
import { amountField, askButton, signButton } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { DAY, t } from '../i18n.js';
import { me } from '../me.js';
import { encodeProgram } from '../methods/programs.js';
import { plainAmount, price } from '../money.js';
import { card, facts, hint } from '../parts.js';
import { findMember, memberField, nameAndNumber } from '../payees.js';
import { Refused, ask, call } from '../rpc.js';

/** @param {string} account of the estate @param {any} plan the answer of settlement_plan @returns {import('../calls.js').Call} */
export const settleCall = (account, { statements }) => [
  'settlement.settle',
  { account, charges: statements.map((one) => [one.asset, BigInt(one.exitCharge)]).filter(([, sum]) => sum) },
];

/** @param {string} from @param {string} to @param {bigint} amount @returns {import('../calls.js').Call} */
export const payCall = (from, to, amount) => ['assets.transfer', { from, to, asset: me.asset, amount, memo: '' }];

/**
 * The executor's call that makes another one for the estate.
 * @param {string} account of the estate
 * @param {import('../calls.js').Call} made
 * @returns {Promise<import('../calls.js').Call[]>}
 */
export async function asExecutor(account, made) {
  const program = encodeProgram([made], await call('registry_versions'));
  return [['multisig.propose', { account, program, expires: me.coop.time + DAY }]];
}

/** The transaction succeeds even if the estate's call fails, so its events are checked. @param {any} receipt */
const hasFailed = ({ events }) => events.some(({ event }) => event === 'runFailed');

/** What the receipt of such a transaction adds. @param {any} receipt */
export const noteFailure = (receipt) => hasFailed(receipt) && h('p.notice', t('no.estate'));

/** @param {string} key of the texts `effect` and `done` @param {object} gaps */
export const sayOfEstate =
  (key, gaps) =>
  (_, { isDone }) =>
    t(`leaving.estate.${key}.${isDone ? 'done' : 'effect'}`, gaps);

async function offerCall(account, made, slip) {
  const calls = await asExecutor(account, made);
  if (hasFailed((await trial(calls)).receipt)) throw new Refused('estate');
  await act(calls, { ...slip, printed: noteFailure });
}

/** The estates of which the member is the executor, each with its plan until its membership has ended. */
export async function loadEstates() {
  const { items } = await call('member_getDue', { address: holder().address });
  const load = async ({ text, facts: about }) => ({
    ...about,
    text,
    ...(await ask({ 'plan?': about.member > 0 && ['settlement_plan', { member: about.member }] })),
  });
  return Promise.all(items.filter(({ kind }) => kind === 'estate').map(load));
}

/** @param {any} estate as `loadEstates` returns it @param {(statement: any) => any} showStatement */
export function estateCard(estate, showStatement) {
  const { address, member, plan, text } = estate;
  const balance = BigInt(estate[`balance ${me.asset}`] ?? 0);
  const amounts = () => plan?.statements.map(showStatement);
  const settle = () =>
    offerCall(address, settleCall(address, plan), { say: sayOfEstate('settle', { n: member }), more: amounts });
  const pay = async ({ heir, amount }) => {
    const found = await findMember(heir);
    const say = sayOfEstate('pay', { sum: price(amount), who: nameAndNumber(found) });
    await offerCall(address, payCall(address, found.account, amount), { say });
  };
  const fields = () => [memberField('heir', t('leaving.estate.heir')), amountField()];
  return card(
    text,
    plan ? amounts() : facts([t('leaving.line.current'), price(balance)]),
    hint(t('leaving.estate.note')),
    plan && signButton(t('leaving.estate.settle'), settle),
    balance > 0n && askButton(t('leaving.estate.pay'), fields, pay, 'second', { amount: plainAmount(balance) }),
  );
}
