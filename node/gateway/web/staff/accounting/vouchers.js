// Invoices and other vouchers. The member directory keeps the file and its description; the ledger has its digest.
import { hex } from '../../codec.js';
import { button, draft, textField } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { uploadFile, uploadNote } from '../actions/documents.js';
import { saveFile } from '../list.js';
import { fileField } from '../reports/fields.js';
import { user } from '../user.js';

const DESCRIPTION_CHARS_MAX = 100;
const PAYEE_CHARS_MAX = 80;
const INVOICE_CHARS_MAX = 40;
const DIGESTS_AT_ONCE = 50;
const NO_VOUCHER = `0x${'0'.repeat(64)}`;

/** @type {Map<string, {description: string, name: string}>} by digest, which never names anything else */
const known = new Map();

/**
 * The fields for a description and a file. Without a directory only the file's digest can be kept.
 * @param {string} fileLabel
 */
export const voucherFields = (fileLabel) => [
  user.hasDirectory && {
    ...textField('description', t('accounting.description'), 4 * DESCRIPTION_CHARS_MAX, true),
    maxlength: DESCRIPTION_CHARS_MAX,
  },
  fileField('voucher', fileLabel, 'application/pdf,image/jpeg,image/png'),
  h('p.soft.small', t(user.hasDirectory ? 'accounting.fileNote' : 'accounting.fileNote.noDirectory')),
];

const shortText = (name, label, maxlength) => ({ ...textField(name, label, 4 * maxlength), maxlength });

/** The fields for who is paid and for the number of their invoice, which are kept with the description. */
export const payeeFields = () =>
  user.hasDirectory
    ? [
        shortText('paidTo', t('accounting.payee'), PAYEE_CHARS_MAX),
        shortText('invoice', t('accounting.invoiceNumber'), INVOICE_CHARS_MAX),
      ]
    : [];

/** The text of a voucher, from the values of its form. @param {any} values */
export const voucherText = ({ description, paidTo, invoice }) =>
  [description, paidTo, invoice].filter(Boolean).join(' · ');

/**
 * Keep what `voucherFields` has read. Returns the digest for the entry, and the calls that put it on file.
 * @param {string} [description]
 * @returns {Promise<{document: string, calls: any[]}>}
 */
export async function recordVoucher(description) {
  const file = draft.voucher;
  if (!user.hasDirectory)
    return { document: file ? hex(sha256(new Uint8Array(await file.arrayBuffer()))) : NO_VOUCHER, calls: [] };
  const { commitment, calls } = await (file ? uploadFile(file, { topic: description }) : uploadNote(description));
  return { document: commitment, calls };
}

/** Fetch the descriptions that are not known yet. @param {{document: string}[]} rows */
export async function loadVouchers(rows) {
  const wanted = rows.map((one) => one.document).filter((one) => one !== NO_VOUCHER && !known.has(one));
  for (let at = 0; user.hasDirectory && at < wanted.length; at += DIGESTS_AT_ONCE)
    for (const one of await call('staff_getVouchers', { digests: wanted.slice(at, at + DIGESTS_AT_ONCE) }))
      known.set(one.digest, one);
}

/** @param {{document: string}} row */
export const descriptionOf = ({ document }) => known.get(document)?.description ?? '';

/** The button that saves the file of an entry, if it has one. @param {{document: string}} row */
export function voucherButton({ document }) {
  const name = known.get(document)?.name;
  const save = async () => saveFile(name, (await call('directory_getDocument', { commitment: document })).data);
  return name ? button(name, save, 'link') : '';
}
