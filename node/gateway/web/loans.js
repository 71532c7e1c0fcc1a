// Prepayments and top-ups are fetched when somebody asks for one.
import { Refused } from './rpc.js';

export async function loadChanges() {
  const part = await import('./loans/changes.js');
  if (!part) throw new Refused('away');
  return part;
}
