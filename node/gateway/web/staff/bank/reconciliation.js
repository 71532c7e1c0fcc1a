// The newest reconciliation of each account, as members see it, with the officers who vouch for it.
import { act } from '../../act.js';
import { reconciliationFacts, reconciliationVerdict } from '../../bank/figures.js';
import { Limit } from '../../constants.js';
import { amountField, askButton } from '../../controls.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { parseAmount } from '../../money.js';
import { call } from '../../rpc.js';
import { banner, panel } from '../parts.js';
import { personText } from '../people.js';
import { dayField, dayOfIso } from '../reports/fields.js';
import { mayPrepare } from './roles.js';

/** Items in transit can cancel out, so their age says more than their sum. */
const hasStaleItem = ({ day, inTransit }) => inTransit.since > 0 && day - inTransit.since > Limit.RECONCILIATION_DAYS;

export const load = async () => ({
  statuses: (await call('bank_getStatus')).filter(({ asset }) => asset === me.asset),
});

/** A token account has no statement, so officers look its balance up themselves. */
function confirmButton({ account, asset }) {
  const fields = () => [
    h('p', t('bank.token.note')),
    dayField('day', t('bank.day')),
    { ...amountField('balance', t('bank.closing')), read: (typed) => parseAmount(typed) },
  ];
  const submit = ({ day, balance }) =>
    act([['bank.reconcile_token_account', { account, day: dayOfIso(day), asset, balance }]]);
  return h('div.buttons', askButton(t('bank.token.confirm'), fields, submit, 'second'));
}

function accountCard(status) {
  const { name, kind, reconciliation } = status;
  const { isGood, text } = reconciliationVerdict(status);
  const signers = reconciliation?.signers.map(personText).join(t('staff.comma'));
  return panel(
    name,
    t(`bank.kind.${kind}`),
    banner(isGood ? 'good' : 'warn', text),
    reconciliation && [
      hasStaleItem(reconciliation) && banner('warn', t('bank.staleTransit', { days: Limit.RECONCILIATION_DAYS })),
      reconciliationFacts(reconciliation),
      h('p.soft.small', t('bank.signedBy', { who: signers, time: date(reconciliation.recorded, 'hour') })),
    ],
    kind === 'token' && mayPrepare() && confirmButton(status),
  );
}

export const view = ({ statuses }) => [
  h('div.reconciliations', statuses.map(accountCard)),
  h('p.soft', t('bank.vouched')),
];
