// An open estate at the counter: its executor signs the settlement and the payments with their own letter.
import { amountField, askButton, draft, write } from '../../controls.js';
import { t } from '../../i18n.js';
import { asExecutor, noteFailure, payCall, sayOfEstate, settleCall } from '../../leaving/estates.js';
import { settlementLines } from '../../leaving/screen.js';
import { me } from '../../me.js';
import { plainAmount, price } from '../../money.js';
import { hint } from '../../parts.js';
import { call } from '../../rpc.js';
import { memberPicker, personText, pickedMember } from '../people.js';
import { holds } from '../user.js';
import { actByLetter, codeField } from './letters.js';

async function signAsExecutor({ address, executor }, code, made, slip) {
  const own = await call('staff_getMember', { member: executor, asset: me.asset });
  await actByLetter(own, code, await asExecutor(address, made), { ...slip, printed: noteFailure });
}

/**
 * @param {any} file the answer of staff_getMember
 * @param {any} plan the answer of settlement_plan, or null
 */
export function executorButtons(file, plan) {
  const { address, member, executor, status, accounts } = file;
  if (!executor) return null;
  const balance = BigInt(accounts.find(({ kind }) => kind === 'current')?.available ?? 0);
  const note = () => hint(t('leaving.estate.executor', { who: personText(executor) }));
  const amounts = () => plan.statements.map(settlementLines);
  const settle = ({ code }) =>
    signAsExecutor(file, code, settleCall(address, plan), { say: sayOfEstate('settle', { n: member }), more: amounts });
  const pay = ({ amount, code }) => {
    const heir = pickedMember('heir');
    if (!heir) return write('isChecked', true);
    const say = sayOfEstate('pay', { sum: price(amount), who: personText(heir) });
    return signAsExecutor(file, code, payCall(address, heir.address, amount), { say });
  };
  const payFields = () => [
    memberPicker({ name: 'heir', label: t('leaving.estate.heir'), wrong: draft.isChecked && t('members.choosePayee') }),
    amountField(),
    note(),
    codeField(),
  ];
  return [
    note(),
    holds('desk') && [
      status === 'deceased' &&
        plan &&
        askButton(t('leaving.estate.settle'), () => [amounts(), note(), codeField()], settle, 'second'),
      balance > 0n && askButton(t('leaving.estate.pay'), payFields, pay, 'second', { amount: plainAmount(balance) }),
    ],
  ];
}
