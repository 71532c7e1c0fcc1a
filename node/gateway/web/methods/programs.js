// Stored programs: what a request for approval or a proposal carries out.
import { parseAddress } from '../address.js';
import { readCalls, writeCalls } from '../calls.js';
import { decode, encode, unhex } from '../codec.js';
import { holder } from '../holder.js';

/** The actor of the calls that a members' vote makes. */
export const NO_ACTOR = 255;

/**
 * The bytes of a program that runs with today's versions of its contracts, or fails.
 * @param {import('../calls.js').Call[]} calls
 * @param {{contract: number, version: number}[]} versions the answer of registry_versions
 * @param {number} [actor] by default the maker of a request
 */
export function encodeProgram(calls, versions, actor = 0) {
  const steps = writeCalls(calls, actor, parseAddress(holder().address));
  const pins = [...new Set(steps.map(([contract]) => Number(contract)))]
    .sort((a, b) => a - b)
    .map((contract) => [contract, versions.find((one) => one.contract === contract)?.version ?? 1]);
  return encode([pins, steps]);
}

/**
 * The calls of a program.
 * @param {string} program in hex
 */
export const decodeProgram = (program) => readCalls(decode(unhex(program))[1]);
