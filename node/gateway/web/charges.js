// Fetches the part of the page that shows charges, and only in a co-op that has one on the action.
import { Refused, ask } from './rpc.js';

export async function findCharges(on) {
  const { charges } = await ask({ 'charges?': ['charges_inForce'] });
  if (!charges?.some((one) => one.on === on)) return null;
  const part = await import('./charges/quote.js');
  if (!part) throw new Refused('away');
  return part;
}
