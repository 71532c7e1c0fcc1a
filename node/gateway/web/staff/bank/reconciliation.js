// The newest reconciliation of each account, as members see it, with the officers who vouch for it.
import { reconciliationFacts, reconciliationVerdict } from '../../bank/figures.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { banner, panel } from '../parts.js';
import { personText } from '../people.js';

export const load = async () => ({
  statuses: (await call('bank_getStatus')).filter(({ asset }) => asset === me.asset),
});

function accountCard(status) {
  const { name, kind, reconciliation } = status;
  const { isGood, text } = reconciliationVerdict(status);
  const signers = reconciliation?.signers.map(personText).join(t('staff.comma'));
  return panel(
    name,
    t(`bank.kind.${kind}`),
    banner(isGood ? 'good' : 'warn', text),
    reconciliation && [
      reconciliationFacts(reconciliation),
      h('p.soft.small', t('bank.signedBy', { who: signers, time: date(reconciliation.recorded, 'hour') })),
    ],
  );
}

export const view = ({ statuses }) => [
  h('div.reconciliations', statuses.map(accountCard)),
  h('p.soft', t('bank.vouched')),
];
