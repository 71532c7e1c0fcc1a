// The warning that a value date cannot be honoured, with both days.
import { hex } from '../codec.js';
import { h } from '../dom.js';
import { formatNumber, t } from '../i18n.js';
import { me } from '../me.js';
import { encodeProgram } from '../methods/programs.js';
import { ask, call } from '../rpc.js';
import { banner } from './parts.js';

/** The events of a transaction that may move a date, now or once it has its approvals. */
const SIGNS = ['controls.pending', 'controls.executed', 'treasury.dateMoved'];

/** @param {{total: number, items: {text: string}[]}} moved */
export const movedDatesBanner = ({ total, items }) =>
  total > 0 &&
  h(
    'div.moved-dates',
    banner('warn', t('staff.movedDates', { count: formatNumber(total) })),
    items.map(({ text }) => h('p', text)),
  );

/** The warning for calls that are about to be signed. @param {any[]} calls @param {any} receipt of their trial */
export async function loadDateWarning(calls, receipt) {
  if (!receipt.events.some(({ contract, event }) => SIGNS.includes(`${contract}.${event}`))) return null;
  const program = hex(encodeProgram(calls, await call('registry_versions')));
  const { moved } = await ask({ 'moved?': ['staff_previewValueDates', { officer: me.address, program }] });
  return () => moved && movedDatesBanner(moved);
}
