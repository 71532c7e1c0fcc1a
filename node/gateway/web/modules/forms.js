// The form of a module's call; what was filled in is signed as one transaction.
import { act, trial } from '../act.js';
import { clearDraft, form, openSheet } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { addTexts, t, who } from '../i18n.js';
import { recordParts } from '../methods/fields.js';
import { capital, fill, nameObject, sayCall, sayEvents } from '../methods/values.js';
import { hint } from '../parts.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

/** What a method does, in the first clause that names something, with dots for what is still to be filled in. */
export function purpose(book, { sentence, fields, own }, fixed) {
  const clauses = sentence.split(RegExp(`[:;,.](?: |$)|[${t('module.clauseEnds')}]`));
  return capital(
    fill(clauses.find((one) => one.includes('{')) ?? clauses[0], (name) => {
      if (name === own) return who(holder().address);
      return name in fixed ? nameObject(book, fields.find((one) => one.name === name).kind, fixed[name]) : '…';
    }),
  );
}

export const listOpen = (method, fixed) => method.fields.filter(({ name }) => name !== method.own && !(name in fixed));

/** Ask for what is not `fixed`, then offer the call for signing. */
export function begin(book, method, fixed) {
  const open = listOpen(method, fixed);
  const known = method.fields
    .filter(({ name }) => name in fixed)
    .map((field) => [field.name, { field, value: fixed[field.name] }]);
  const sign = async (values) => {
    const calls = [[`${book.module.name}.${method.name}`, { ...fixed, ...values }]];
    const follows = sayEvents(book, (await trial(calls)).receipt.events);
    await act(calls, {
      say: (call, { isDone }) => sayCall(book, method, call.values, isDone),
      more: () => follows.length > 0 && [hint(t('module.follows')), follows.map((line) => h('p', line))],
      done: clearDraft,
    });
  };
  if (!open.length) return sign({});
  clearDraft();
  openSheet(purpose(book, method, fixed), () => {
    const parts = recordParts(book, open, '', '', Object.fromEntries(known));
    const submit = (typed) => sign(Object.fromEntries(open.map(({ name }, at) => [name, parts[at].value(typed)])));
    return form(
      parts.flatMap((one) => one.items),
      t('continue'),
      submit,
    );
  });
}
