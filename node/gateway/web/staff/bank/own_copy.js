// Requests that a second officer approves only with their own copy of a file, and where they give that copy.

/** @type {Record<string, (values: Record<string, any>) => string>} the route, by the name of the method */
const OWN_COPY = {
  'bank.accept_schedule': ({ employer, month }) => `bank/payroll/${employer}/${month}`,
  'bank.import_statement': ({ account }) => `bank/statements/${account}`,
};

/**
 * The route at which some calls are approved, or nothing if Approvals does it.
 * @param {import('../../calls.js').ReadCall[]} calls
 */
export function findOwnCopyRoute(calls) {
  const found = calls.find(({ name }) => Object.hasOwn(OWN_COPY, name));
  return found && OWN_COPY[found.name](found.values);
}
