// A bank reconciliation for the explorer. Its name, currency and figures are read from the proven bytes.
import { h } from '../dom.js';
import { dateOfDay, t } from '../i18n.js';
import { facts, hint } from '../parts.js';
import { checkState, read } from '../prove.js';
import { Refused, call } from '../rpc.js';
import { listBalances } from './figures.js';

const LINKED_ACCOUNT_KEY = '0x002507';
const RECONCILIATION_KEY = '0x00250d';

/**
 * @param {number} account
 * @param {(title: any[], proof: any, checkEntry: (header: any) => any) => Promise<any>} prove checks the header
 */
export async function proveReconciliation(account, prove) {
  const found = (await call('bank_getStatus', { prove: true })).find((one) => one.account === account);
  if (!found?.proof) throw new Refused('bank.notReconciled');
  const proveRecord = (table, proof, fields, use) =>
    prove(['bank.title'], proof, (header) => {
      checkState(header, table + account.toString(16).padStart(4, '0'), proof);
      return use(read(proof.value, fields, 'entry'));
    });
  const terms = await proveRecord(LINKED_ACCOUNT_KEY, found.accountProof, 'schema name kind asset', (row) => row);
  if (terms.failed) return terms;
  const { name, asset } = terms.show;
  return proveRecord(RECONCILIATION_KEY, found.proof, 'schema batch day bank books difference', (row) => () => [
    h('p.effect', t('bank.proven', { name, day: dateOfDay(row.day) })),
    facts(...listBalances(row, asset)),
    hint(t('bank.vouched')),
  ]);
}
