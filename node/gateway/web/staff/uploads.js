// Uploads to the member directory, and the warning that only one node has stored one.
import { t } from '../i18n.js';
import { hint } from '../parts.js';
import { call } from '../rpc.js';

const single = new Set(); // commitments, in hex without the prefix

/**
 * @param {'directory_putNote' | 'directory_putAttachment'} method
 * @param {object} params
 */
export async function putItem(method, params) {
  const stored = await call(method, params); // This is null until the last part of a file.
  if (stored?.commitment && stored.copies < 2) single.add(stored.commitment.slice(2));
  return stored;
}

/** A call may name the upload within a program for the approvals queue. @param {{values: any}[]} calls */
export function warnOfOneCopy(calls) {
  const text = JSON.stringify(calls, (_, value) => (typeof value === 'bigint' ? 0 : value));
  return [...single].some((one) => text.includes(one)) && hint(t('members.oneCopy'));
}
