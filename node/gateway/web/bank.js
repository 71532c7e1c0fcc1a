// The proof of a bank reconciliation is fetched when somebody asks for one.
import { Refused } from './rpc.js';

export async function loadBankProof() {
  const part = await import('./bank/proof.js');
  if (!part) throw new Refused('away');
  return part;
}
