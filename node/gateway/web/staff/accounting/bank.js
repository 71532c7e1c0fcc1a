// The bank accounts: what the books show, beside the newest statement that the custodian has recorded.
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount } from '../../money.js';
import { ask } from '../../rpc.js';
import { openForm } from '../actions/form.js';
import { banner, keyFigure, panel } from '../parts.js';
import { person } from '../people.js';
import { mayOpen } from '../screens.js';
import { holds, user } from '../user.js';
import { ledgerRoute } from './ledger.js';

const [BANK, OTHER_INCOME, EXPENSES] = [1010, 4090, 5020];

export async function loadBank() {
  const { asset } = me;
  const { banks, linked } = await ask({ banks: ['staff_listBankAccounts', { asset }], 'linked?': ['bank_accounts'] });
  const findLink = ({ custodian }) => linked?.find((one) => one.holder === custodian && one.asset === asset);
  return { banks: banks.map((one) => ({ ...one, linked: findLink(one) })) };
}

function verdict({ asOf, isShort, isReconciled }) {
  const state = isShort ? 'short' : !asOf ? 'none' : isReconciled ? 'agrees' : 'differs';
  const tone = /** @type {const} */ ({ short: 'bad', none: 'warn', agrees: 'good', differs: 'bad' })[state];
  return banner(tone, t(`accounting.bank.${state}`), t(`accounting.bank.${state}.note`));
}

// Only statements move a linked account, so it has no journal entries and no statement recorded by hand.
const linkedAccount = ({ books, linked }) =>
  panel(
    linked.name,
    null,
    h('div.figures', keyFigure(t('accounting.bookBalance'), amount(books), t('accounting.now'))),
    h('p', t('accounting.bank.linked')),
    mayOpen('bank') && h('p', h('a', { href: `#bank/statements/${linked.account}` }, t('bank.tab.statements'))),
  );

function account(bank, access) {
  if (bank.linked) return linkedAccount(bank);
  const { custodian, books, attested, asOf } = bank;
  const record = () => openForm('assets.attest', { custodian, asset: me.asset });
  const link = (route, key) => h('a.button.quiet', { href: `#${route}` }, t(`accounting.${key}`));
  return panel(
    t('accounting.bankAccount'),
    [t('accounting.custodian'), ' ', person(custodian)],
    h(
      'div.figures',
      keyFigure(t('accounting.bookBalance'), amount(books), t('accounting.now')),
      keyFigure(
        t('accounting.statementBalance'),
        asOf ? amount(attested) : '–',
        asOf ? date(asOf, 'hour') : t('accounting.noStatement'),
      ),
    ),
    verdict(bank),
    h(
      'div.buttons',
      custodian === user.address && signButton(t('accounting.recordStatement'), record),
      access.covers('books') && link(ledgerRoute(access, BANK), 'bankEntries'),
      (access.preparesAll || holds('treasurer', 'board')) && [
        link(`accounting/journal/${EXPENSES}/${BANK}`, 'bankCharge'),
        link(`accounting/journal/${BANK}/${OTHER_INCOME}`, 'bankInterest'),
      ],
    ),
  );
}

export const bankTab = ({ banks, access }) =>
  banks.length ? banks.map((one) => account(one, access)) : h('section.card', h('p.empty', t('accounting.noBank')));
