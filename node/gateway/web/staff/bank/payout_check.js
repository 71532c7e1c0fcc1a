// Compare the file that is about to be released at the bank with its batch.
import { button, closeSheet, openSheet } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { price } from '../../money.js';
import { Refused, call } from '../../rpc.js';
import { dropZone, uploadFile } from './upload.js';

const FILE_BYTES_MAX = 8 * 1024 * 1024;

/** @param {{batch: number, reference: string}} batch */
export function checkButton({ batch, reference }) {
  const title = t('payouts.check');
  /** @param {File[]} files */
  async function compare([file]) {
    if (file.size > FILE_BYTES_MAX) throw new Refused('payouts.fileSize');
    const { count, total } = await call('payout_checkFile', { batch, file: await uploadFile(file) });
    const said = t('payouts.check.agrees', { name: file.name, reference, count, sum: price(total) });
    openSheet(title, () => [h('p', { role: 'status' }, said), button(t('back'), closeSheet)]);
  }
  const zone = { label: t('payouts.check.drop'), note: t('payouts.check.note') };
  return button(title, () => openSheet(title, () => dropZone(zone, compare)), 'second');
}
