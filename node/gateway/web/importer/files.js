// The first step: files that are dropped or chosen go into the command's folder, and are read as of a day.
import { attempt, button, closeSheet, draft, form, openSheet } from '../controls.js';
import { h, redraw } from '../dom.js';
import { formatNumber, t } from '../i18n.js';
import { card, columns, hint, icon, row, rows } from '../parts.js';
import { Refused } from '../rpc.js';
import { begin, known, order, progress, taskView } from './command.js';
import { sentence } from './findings.js';

let copying = null;
let leftOut = [];

const confirm = (title, text, label, task) =>
  openSheet(title, () => [h('p', text), button(label, task), button(t('back'), closeSheet, 'quiet')]);

const isThere = (name) => known.state.files.some((file) => file.name === name);
const remove = (name) => order('DELETE', 'file', { name });
const read = (values) => begin('read', values);

async function readAgain() {
  const { cutOver, files } = known.state;
  if (cutOver && files.length) await read({ cutOver });
}

/** One file that is refused does not keep the others out. `old` goes once its successor is there. */
async function copy(files, old) {
  closeSheet();
  for (const [done, file] of files.entries()) {
    copying = [t('copying'), file.name, done, files.length];
    redraw();
    try {
      await file.slice(0, 1).arrayBuffer(); // fails for what has gone since, or is locked
      await order('PUT', 'file', { name: file.name }, file);
      // Where the disk ignores case, two names can be one file.
      if (old && old !== file.name && [old, file.name].every(isThere)) await remove(old);
    } catch ({ lines }) {
      leftOut.push([file.name, lines ? `${lines[1]} ${sentence(lines[2])}` : t('unreadable')]);
    }
  }
  copying = null;
  if (!leftOut.length) await readAgain();
}

function take(given, old, folders = []) {
  const { files, isBegun } = known.state;
  if (isBegun) throw new Refused('begun');
  const isFirst = (file) => given.find(({ name }) => name === file.name) === file;
  const shown = given.filter(({ name }) => !name.startsWith('.'));
  leftOut = [
    ...folders.map((name) => [name, t('innerFolder')]),
    ...shown.filter((file) => !isFirst(file)).map(({ name }) => [name, t('sameName')]),
  ];
  const taken = shown.filter(isFirst);
  const lost = files.filter(({ name }) => name === old || taken.some((file) => file.name === name));
  if (!lost.length) return copy(taken);
  const names = lost.map(({ name }) => name).join(t('comma'));
  confirm(t('replace'), t('replaceNote', { names }), t('replace'), () => copy(taken, old));
}

const promised = (call) => new Promise(call);

async function listFolder(folder) {
  const reader = folder.createReader();
  const entries = [];
  for (let more; (more = await promised(reader.readEntries.bind(reader))).length;) entries.push(...more);
  return entries;
}

async function takeEntries(dropped) {
  const entries = (await Promise.all(dropped.map((one) => (one.isDirectory ? listFolder(one) : one)))).flat();
  const files = await Promise.all(entries.filter((one) => one.isFile).map((one) => promised(one.file.bind(one))));
  const folders = entries.filter((one) => one.isDirectory && !one.name.startsWith('.')).map((one) => one.name);
  return take(files, null, folders);
}

/** A drop counts anywhere: beside its target the browser would leave the page for the file. */
export function watchDrops() {
  const mark = (isOver) => document.documentElement.toggleAttribute('data-dragging', isOver);
  addEventListener('dragover', (event) => {
    event.preventDefault();
    mark(true);
  });
  addEventListener('dragleave', () => mark(false));
  addEventListener('drop', (event) => {
    event.preventDefault();
    mark(false);
    const dropped = [...event.dataTransfer.items].map((item) => item.webkitGetAsEntry()).filter(Boolean);
    if (dropped.length && known.state) attempt(() => takeEntries(dropped));
  });
}

/** @type {any} The latest file input. A browser may discard one that nothing refers to while its dialog is open. */
let fileInput;

function pick(props, old) {
  const depth = (file) => file.webkitRelativePath.split('/').length;
  const onchange = ({ target }) => {
    const chosen = [...target.files];
    const folders = chosen.filter((file) => depth(file) > 2).map((file) => file.webkitRelativePath.split('/')[1]);
    const files = chosen.filter((file) => depth(file) <= 2);
    if (chosen.length) attempt(() => take(files, old, [...new Set(folders)]));
  };
  fileInput = h('input', { type: 'file', onchange, ...props });
  fileInput.click();
}

function fileRow({ name, bytes }, disabled) {
  const action = (key, task) => button(t(key), task, 'quiet', { 'aria-label': `${t(key)}: ${name}`, disabled });
  const removeAndRead = () => remove(name).then(closeSheet).then(readAgain);
  return row({
    sign: icon('paper'),
    title: name,
    note: `${formatNumber(Math.ceil(bytes / 1000))} KB`,
    end: h(
      'span.pair',
      action('replace', () => pick({}, name)),
      action('remove', () => confirm(t('remove'), t('removeNote', { name }), t('remove'), removeAndRead)),
    ),
  });
}

export function filesView(state) {
  const { files, folder, cutOver, reading, task } = state;
  const disabled = !!task;
  draft.cutOver ??= cutOver;
  const day = { name: 'cutOver', label: t('cutOver'), read: (typed) => typed || null, wrong: t('needed') };
  return columns(
    card(
      t('files'),
      h(
        'div.drop',
        icon('save'),
        h('b', t('dropHere')),
        hint(t('dropNote')),
        h(
          'div.pair',
          button(t('pickFolder'), () => pick({ webkitdirectory: true }), 'second', { disabled }),
          button(t('pickFiles'), () => pick({ multiple: true }), 'second', { disabled }),
        ),
      ),
      copying && progress(...copying),
      leftOut.length > 0 &&
        h(
          'div.notice',
          { role: 'alert' },
          h('b', t('leftOut')),
          leftOut.map(([name, why]) => h('p', t('labelled', { label: name, value: why }))),
        ),
      files.length > 0 && rows(files.map((file) => fileRow(file, disabled))),
      hint(t('keptIn', { folder })),
    ),
    card(
      t('whichDay'),
      hint(t('cutOverNote')),
      files.length > 0
        ? !task && form([day], t(reading ? 'readAgain' : 'read'), read, reading ? 'second' : 'main')
        : h('p', t('filesFirst')),
      taskView(state, 'read'),
    ),
  );
}
