// Fields that the screens about the books share: a day, one of a list, a file, and a longer text.
import { draft, write } from '../../controls.js';
import { h } from '../../dom.js';
import { DAY, t } from '../../i18n.js';

/** A day, counted from 1970, as an ISO date. @param {number} day */
export const isoDay = (day) => new Date(day * DAY * 1000).toISOString().slice(0, 10);

/** The day of an ISO date. @param {string} text */
export const dayOfIso = (text) => Date.parse(text) / (DAY * 1000);

/** Whether a text is an ISO date that the books can have. @param {string | undefined} text */
export const isIsoDay = (text) => /^\d{4}-\d\d-\d\d$/.test(text ?? '') && dayOfIso(text) >= 0;

/** The names of accounts and columns come in lower case, as exports have them. @param {string} text */
export const capitalised = (text) => text.slice(0, 1).toUpperCase() + text.slice(1);

/**
 * A field of a form that reads an ISO date.
 * @param {string} name
 * @param {string} label
 */
export const dayField = (name, label) => ({
  name,
  label,
  type: 'date',
  read: (typed) => (isIsoDay(typed) ? typed : null),
  wrong: t('reports.badDay'),
});

/**
 * The value that is chosen in a `selectField`: the first option until somebody chooses another.
 * @param {string} name
 * @param {any[][]} options
 */
export const selected = (name, options) =>
  (options.find(([value]) => String(value) === String(draft[name])) ?? options[0])?.[0];

/**
 * @param {string} name
 * @param {string} label
 * @param {any[][]} options value and text of each
 */
export function selectField(name, label, options) {
  const chosen = selected(name, options);
  const option = ([value, text]) => h('option', { value, selected: value === chosen }, text);
  const onchange = ({ target }) => write(name, target.value);
  return h('label.field', h('span', label), h('select', { id: `field-${name}`, onchange }, options.map(option)));
}

/**
 * A field that puts a `File` into the draft.
 * @param {string} name
 * @param {string} label
 * @param {string} accept
 * @param {string | false} [wrong] a mistake to show below it
 */
export function fileField(name, label, accept, wrong) {
  function onchange({ target }) {
    if (target.files.length) write(name, target.files[0]);
    target.value = ''; // so that the same file can be chosen again after it has been corrected
  }
  return h(
    'label.field.file-field',
    h('span', label),
    h('input.unseen', { id: `field-${name}`, type: 'file', accept, onchange }),
    h('span.chosen-file', h('b', t('reports.chooseFile')), draft[name]?.name ?? t('reports.noFile')),
    wrong && h('span.wrong', { role: 'alert' }, wrong),
  );
}

/**
 * A text of several lines.
 * @param {string} name
 * @param {string} label
 * @param {string | false} [wrong] a mistake to show below it
 */
export const textArea = (name, label, wrong) =>
  h(
    'label.field',
    h('span', label),
    h(
      'textarea',
      { id: `field-${name}`, rows: 4, maxlength: 2000, oninput: ({ target }) => write(name, target.value) },
      draft[name] ?? '',
    ),
    wrong && h('span.wrong', { role: 'alert' }, wrong),
  );
