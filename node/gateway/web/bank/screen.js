// The references that a member quotes when paying in, and whether the books agree with the bank.
import { button, draft, write } from '../controls.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { inCurrency, me } from '../me.js';
import { card, columns, hint, icon, row, rows } from '../parts.js';
import { ask } from '../rpc.js';
import { reconciliationFacts, reconciliationVerdict } from './figures.js';

/** The other screens about outside money: the route of each, and the key of its text. */
const LINKS = [
  ['payouts', 'payouts'],
  ['payroll', 'payroll'],
];
const ICONS = { member: 'receive', shares: 'coop', loan: 'paper', savings: 'save' };

export const load = () =>
  ask({ statuses: ['bank_getStatus'], 'own?': me.member && ['bank_getReferences', { address: me.address }] });

function referenceRow(one) {
  const { reference } = one;
  const copy = () => navigator.clipboard.writeText(reference).then(() => write('copied', reference));
  const purpose = t(`bank.purpose.${one.kind}`, one);
  return row({
    sign: icon(ICONS[one.kind]),
    title: reference,
    note: purpose,
    end: button(t(draft.copied === reference ? 'copied' : 'bank.copy'), copy, 'quiet'),
  });
}

function statusCard(status) {
  const { account, name, kind, reconciliation } = status;
  const { isGood, text } = reconciliationVerdict(status);
  return card(
    `${name} · ${t(`bank.kind.${kind}`)}`,
    h(isGood ? 'p.tick' : 'p.notice', text),
    reconciliation && [
      reconciliationFacts(reconciliation),
      hint(t('bank.vouched')),
      h('a.more', { href: `#explorer/bank/${account}` }, t('bank.verify')),
    ],
  );
}

export function view({ statuses, own }) {
  const accounts = inCurrency(statuses);
  if (!accounts.length) return [h('h1', t('bankScreen')), hint(t('bank.notLinked'))];
  return [
    h('h1', t('bankScreen')),
    columns(
      [
        own && card(t('bank.references'), hint(t('bank.references.note')), rows(own.references.map(referenceRow))),
        LINKS.map(([route, key]) => h('a.more', { href: `#${route}` }, t(key))),
      ],
      accounts.map(statusCard),
    ),
  ];
}
