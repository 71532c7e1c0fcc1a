// Requests that an officer approves on another screen: with their own copy of a file, or beside their list.
import { mayOpen } from '../screens.js';

/** @type {Record<string, (values: Record<string, any>) => string[] | null>} route and label, by the name of the method */
const ROUTES = {
  'bank.accept_schedule': ({ employer, month }) => [`bank/payroll/${employer}/${month}`, 'checkCopy'],
  'bank.approve_payout_batch': () => (mayOpen('bank') ? ['bank/payouts', 'checkPayouts'] : null),
  'bank.import_statement': ({ account }) => [`bank/statements/${account}`, 'checkCopy'],
  'controls.review': ({ through }) => [`accounting/review/${through}`, 'readReview'],
};

/**
 * The route at which some calls are approved and the label of its link, or nothing if Approvals does it.
 * @param {import('../../calls.js').ReadCall[]} calls
 */
export function findApprovalRoute(calls) {
  const found = calls.find(({ name }) => Object.hasOwn(ROUTES, name));
  return found && ROUTES[found.name](found.values);
}
