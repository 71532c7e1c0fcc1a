// Key policies as JSON-RPC writes them. node/wallet/officer_codes.py is the twin of their verification code.
import { encode, hex, unhex } from '../codec.js';
import { checkNumber } from '../keys.js';

export const toBytes = (value) =>
  Array.isArray(value) ? value.map(toBytes) : value?.startsWith?.('0x') ? unhex(value) : value;

/** Six digits that cover a whole policy, so that no key can be added unnoticed. */
export const policyCode = (policy) => checkNumber(hex(encode(toBytes(policy))));
