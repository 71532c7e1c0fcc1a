// What people press and type: buttons, forms, and the sheet that lies over a screen for one task.
import { h, redraw, reload } from './dom.js';
import { t } from './i18n.js';
import { visit } from './me.js';
import { amount, parseAmount } from './money.js';
import { Refused } from './rpc.js';

/** What was typed or chosen on this screen, by the name of its field: no renewal loses it. */
export const draft = {};
/** How a refusal shows its reason and advice. The back office has a way of its own. */
export const refusals = { explain: (lines, _params) => lines.map((line) => h('p', line)) };
let sheet = null;
let isBusy = false;
let mistakes = {};

export const currentTask = () => ({ sheet, isBusy });

export function clearDraft() {
  for (const name in draft) delete draft[name];
  mistakes = {};
}

export function openSheet(title, view) {
  sheet = { title, view };
  redraw();
}

export function closeSheet() {
  sheet = null;
  redraw();
}

export const refusal = ({ lines, params = {} }, ...more) =>
  h(
    'div.refusal',
    { role: 'alert' },
    h('b', lines[0]),
    refusals.explain(lines.slice(1), params),
    more,
  );

/** Do what a person asked for, one thing at a time; a refusal leads back to where they were. */
export async function attempt(task) {
  if (isBusy) return;
  const before = sheet;
  isBusy = true;
  redraw();
  try {
    await task();
  } catch (problem) {
    if (!(problem instanceof Refused)) reportError(problem);
    const told = problem instanceof Refused ? problem : new Refused('bug');
    const back = sheet === before ? before : null;
    openSheet(t('stopped'), () => [refusal(told), button(t('back'), () => (sheet = back))]);
    reload();
  }
  isBusy = false;
  redraw();
}

/**
 * Ask something in the middle of an `attempt`. The view's own task ends by returning `resume(answer)`, which hands
 * the page back to the first one. If the sheet is closed instead, the first task goes no further.
 */
export function interrupt(title, view) {
  const before = sheet;
  return new Promise((resolve) => {
    const resume = (answer) => {
      sheet = before;
      resolve(answer);
      return new Promise(() => {});
    };
    isBusy = false;
    openSheet(title, () => view(resume));
  });
}

/** The second half of a double click does nothing: a slip may have come under the finger. */
export const button = (text, task, kind = 'main', props = {}) =>
  h(`button.${kind}`, { type: 'button', onclick: ({ detail }) => void (detail < 2 && attempt(task)), ...props }, text);

/** A button that leads to a signature: off without a connection or a quorum. */
export const signButton = (text, task, kind, props) =>
  button(text, task, kind, { ...props, disabled: visit.isAway || visit.isHalted });

/**
 * @typedef {{name: string, label: string, read?: (typed: string) => any, wrong?: string, [more: string]: any}} Field
 *   `read` gives null for a mistake, and `wrong` then says how to mend it; the rest are attributes
 */
export const amountField = (name = 'amount', label = t('amount')) => ({
  name,
  label,
  read: (typed) => parseAmount(typed) || null,
  wrong: t('badAmount', { sum: amount(2550) }),
  class: 'amount',
  inputmode: 'decimal',
});

export const numberField = (name, label, least = 0) => ({
  name,
  label,
  read(typed) {
    const digits = typed.normalize('NFKC').replaceAll(' ', '');
    return /^\d{1,9}$/.test(digits) && digits >= least ? Number(digits) : null;
  },
  wrong: t('badNumber'),
  inputmode: 'numeric',
});

export const textField = (name, label, bytesMax, isNeeded = false) => ({
  name,
  label,
  read: (typed) => (new Blob([typed]).size > bytesMax || (isNeeded && !typed) ? null : typed.normalize('NFC')),
  wrong: draft[name]?.trim() ? t('tooLong') : t('needed'),
});

export function write(name, value) {
  draft[name] = value;
  delete mistakes[name];
  redraw();
}

/** @param {Field} field */
export const input = ({ name, label, read, wrong, ...props }) =>
  h(
    'label.field',
    h('span', label),
    h('input', {
      id: `field-${name}`,
      autocomplete: 'off',
      value: draft[name] ?? '',
      'aria-invalid': mistakes[name] && 'true',
      oninput: ({ target }) => write(name, target.value),
      ...props,
    }),
    mistakes[name] && h('span.wrong', { role: 'alert' }, wrong),
  );

/** Fields and other elements above one button; `submit` gets what was read, once all of it is right. */
export function form(items, label, submit, kind = 'main') {
  const isField = (item) => item?.constructor === Object;
  const onsubmit = (event) => {
    event.preventDefault();
    const values = items.filter(isField).map(({ name, read = String }) => [name, read((draft[name] ?? '').trim())]);
    mistakes = Object.fromEntries(values.map(([name, value]) => [name, value === null]));
    if (values.every(([, value]) => value !== null)) return attempt(() => submit(Object.fromEntries(values)));
    redraw();
    event.target.querySelector('[aria-invalid]').focus();
  };
  return h(
    'form',
    { onsubmit },
    items.map((item) => (isField(item) ? input(item) : item)),
    h(`button.${kind}`, { disabled: visit.isAway }, label),
  );
}

/** A button that opens a sheet with a form; `filled` is what stands in its fields at first. */
export const askButton = (title, items, submit, kind, filled = {}) =>
  signButton(
    title,
    () => {
      for (const item of items()) if (item?.name) write(item.name, filled[item.name] ?? '');
      openSheet(title, () => form(items(), t('continue'), submit));
    },
    kind,
  );

/** One of a few: options are [value, text, attributes]. */
export const choice = (legend, options, chosen, choose, kind = 'choice') =>
  h(
    `fieldset.${kind}`,
    h('legend', legend),
    options.map(([value, text, props = {}]) =>
      h(
        'label',
        props,
        h('input', { type: 'radio', name: legend, checked: value === chosen, onchange: () => choose(value) }),
        h('span', text),
      ),
    ),
  );
