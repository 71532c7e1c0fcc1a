// Files that the gateway reads for an officer: dropping or choosing them, and sending them in parts.
import { Limit } from '../../constants.js';
import { attempt, button } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { Refused, call } from '../../rpc.js';
import { toBase64 } from '../actions/documents.js';
import { icon } from '../icons.js';
import { readUpload } from '../members/files.js';

const PART_BYTES = 384 * 1024;

/** @typedef {(files: File[]) => any} Take */

const findZone = () => /** @type {HTMLInputElement} */ (document.querySelector('.drop-zone input'));

// A file may be dropped anywhere on a screen that has a zone. The browser would otherwise leave the page for it.
addEventListener('dragover', (event) => findZone() && event.preventDefault());
addEventListener('drop', (event) => {
  const field = findZone();
  if (!field) return;
  event.preventDefault();
  field.files = event.dataTransfer.files;
  field.dispatchEvent(new Event('change'));
});

/**
 * The place where files are dropped or chosen. A screen has one at most.
 * @param {{label: string, note?: string, accept?: string, isMultiple?: boolean}} zone
 * @param {Take} take
 */
export function dropZone({ label, note, accept, isMultiple = false }, take) {
  function onchange({ target }) {
    const files = [...target.files];
    target.value = ''; // so that the same file can be chosen again
    if (!files.length) return;
    attempt(() => (files.length > 1 && !isMultiple ? Promise.reject(new Refused('bank.oneFile')) : take(files)));
  }
  return h(
    'div.drop-zone',
    icon('upload'),
    h('b', label),
    note && h('p.soft.small', note),
    h('input', { type: 'file', hidden: true, accept, multiple: isMultiple, onchange }),
    button(t(isMultiple ? 'bank.chooseFiles' : 'bank.chooseFile'), () => findZone().click(), 'second'),
  );
}

/**
 * Send a file to the gateway, which keeps it in memory for half an hour; returns its digest.
 * @param {File} file
 */
export async function uploadFile(file) {
  const { name, size } = file;
  if (size > Limit.STATEMENT_FILE_BYTES || !size) throw new Refused('bank.fileSize', { data: { params: { name } } });
  let digest;
  for (let offset = 0; offset < size; offset += PART_BYTES) {
    const data = await toBase64(file.slice(offset, offset + PART_BYTES));
    digest = await call('bank_putFile', { size, offset, data });
  }
  return digest;
}

/** The names of columns as somebody has typed them, if any. @param {string} [typed] */
export const readColumns = (typed) =>
  typed?.trim() ? typed.normalize('NFKC').split(',').map((name) => name.trim()) : undefined;

/**
 * The calls that the gateway has prepared, as `act` takes them. It files those that need a second officer.
 * @param {{calls?: any[], request?: any[]}} answer
 */
export const writeRequest = ({ calls = [], request = [] }) => readUpload([...calls, ...request]);
