// Fetches the part of the page that puts any call into words.
import { METHODS } from './calls.js';
import { Refused } from './rpc.js';

/** Whether the page knows a call as JSON-RPC tells it. */
export const isDescribed = ({ contract, method }) =>
  `${contract}.${method.replace(/[A-Z]/g, '_$&').toLowerCase()}` in METHODS;

export async function loadDescriber() {
  const part = await import('./methods/describe.js');
  if (!part) throw new Refused('away');
  return part;
}
