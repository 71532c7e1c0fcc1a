// Files in the member directory: choosing and uploading them, and showing pictures.
import { Limit } from '../../constants.js';
import { attempt, button, draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { Refused, call } from '../../rpc.js';
import { putItem } from '../uploads.js';

const PART_BYTES = 384 * 1024;
const PICTURE_PIXELS_MAX = 800;
const PICTURES_KEPT = 8;
const JPEG_QUALITY = 0.85;

/** @typedef {{name: string, bytes: Uint8Array, picture?: ImageBitmap}} Chosen a file that is not uploaded yet */

/** @param {string} text in base64 */
export const decodeBase64 = (text) => Uint8Array.from(atob(text), (one) => one.charCodeAt(0));
const encodeBase64 = (bytes) => btoa(Array.from(bytes, (one) => String.fromCharCode(one)).join(''));

/** @type {Map<string, ImageBitmap | null>} by their digests; null while one loads, or if it cannot be read */
const pictures = new Map();

/** Fetch a picture of the directory, unless it is here already. @param {string} [digest] */
export async function loadPicture(digest) {
  if (!digest || pictures.get(digest)) return;
  const found = await call('directory_getDocument', { commitment: digest }).catch((problem) =>
    problem instanceof Refused ? null : Promise.reject(problem),
  );
  const picture = found?.data ? await createImageBitmap(new Blob([decodeBase64(found.data)])).catch(() => null) : null;
  if (pictures.size >= PICTURES_KEPT) pictures.delete([...pictures.keys()][0]);
  pictures.set(digest, picture);
}

/** @param {string} [digest] */
export const findPicture = (digest) => pictures.get(digest);

/**
 * A picture on a canvas, so that the content policy need not allow images that are made of data.
 * @param {ImageBitmap} picture
 * @param {string} kind its class
 * @param {string} label
 */
export function showPicture(picture, kind, label) {
  const { width, height } = picture;
  const canvas = h(`canvas.${kind}`, { key: picture, width, height, role: 'img', 'aria-label': label });
  /** @type {any} */ (canvas).getContext('2d').drawImage(picture, 0, 0);
  return canvas;
}

/** Scale a photo down, which also drops what the camera has recorded in it, such as the place. */
async function readPicture(file) {
  const whole = await createImageBitmap(file).catch(() => Promise.reject(new Refused('members.noPicture')));
  const scale = Math.min(1, PICTURE_PIXELS_MAX / Math.max(whole.width, whole.height));
  const canvas = new OffscreenCanvas(Math.ceil(whole.width * scale), Math.ceil(whole.height * scale));
  const pen = canvas.getContext('2d');
  pen.fillStyle = 'white'; // for a signature on a transparent ground
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.drawImage(whole, 0, 0, canvas.width, canvas.height);
  const scaled = await canvas.convertToBlob({ type: 'image/jpeg', quality: JPEG_QUALITY });
  return { bytes: new Uint8Array(await scaled.arrayBuffer()), picture: await createImageBitmap(scaled) };
}

async function readFile(file) {
  if (file.size > Limit.ATTACHMENT_BYTES || !file.size) throw new Refused('members.fileSize');
  return { name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) };
}

/** @type {any} The latest file input. A browser may discard one that nothing refers to while its dialog is open. */
let fileInput;

function pickFile(name, isPicture) {
  const read = async (file) => (isPicture ? { name: `${name}.jpg`, ...(await readPicture(file)) } : readFile(file));
  const onchange = ({ target }) => target.files[0] && attempt(async () => write(name, await read(target.files[0])));
  const accept = isPicture ? 'image/*' : 'image/jpeg,image/png,application/pdf';
  fileInput = h('input', { type: 'file', accept, onchange });
  fileInput.click();
}

/**
 * A field for a file, which is then `draft[name]`.
 * @param {string} name
 * @param {string} label
 * @param {string} action what its button says
 * @param {{isPicture?: boolean, old?: string}} [options] `old` is the digest of the picture that it replaces
 */
export function fileField(name, label, action, { isPicture = false, old } = {}) {
  const picture = draft[name]?.picture ?? findPicture(old);
  return h(
    'div.field.file',
    h('span', label),
    isPicture && (picture ? showPicture(picture, name, label) : h(`span.${name}.blank`, t('members.noneYet'))),
    !isPicture && draft[name] && h('span.soft', draft[name].name),
    button(action, () => pickFile(name, isPicture), 'quiet'),
  );
}

/**
 * Upload a file about a member; returns its digest and the calls that put it on file.
 * @param {string} account
 * @param {Chosen} file
 * @param {string} topic
 */
export async function uploadFile(account, { name, bytes }, topic) {
  let upload;
  for (let offset = 0; offset < bytes.length; offset += PART_BYTES) {
    const data = encodeBase64(bytes.subarray(offset, offset + PART_BYTES));
    upload = await putItem('directory_putAttachment', { account, name, topic, size: bytes.length, offset, data });
  }
  return { digest: upload.commitment, calls: readUpload(upload.calls) };
}

/** The calls of an upload, as `act` takes them. @param {any[]} calls @returns {import('../../calls.js').Call[]} */
export const readUpload = (calls) => calls.map((one) => [one.method, one.arguments]);
