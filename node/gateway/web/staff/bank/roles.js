// Who may do the work of the screen Bank. Supervisors only read it, and approve as the third officer.
import { me } from '../../me.js';
import { ask } from '../../rpc.js';
import { holds } from '../user.js';

let isInForce = false;

/** Find out whether the co-op has adopted the rules under which the manager and directors prepare too. */
export async function loadPreparers() {
  const { limits } = await ask({
    'limits?': holds('manager', 'board') && ['controls_getAmounts', { asset: me.asset }],
  });
  isInForce = Boolean(limits?.isInForce);
}

export const mayPrepare = () => holds('bookkeeper', 'treasurer') || (isInForce && holds('manager', 'board'));
