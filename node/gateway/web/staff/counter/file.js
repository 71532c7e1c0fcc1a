// The part of a member's file that is about their activation letter: its forms, its stop and its replacement.
import { act } from '../../act.js';
import { askButton, signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { hint } from '../../parts.js';
import { codeField } from '../members/letters.js';
import { hasLeft, identity, personOf } from '../members/profile.js';
import { banner, panel } from '../parts.js';
import { SCREENS } from '../screens.js';
import { nameIn } from '../till/saying.js';
import { holds } from '../user.js';
import { beginServing } from './customer.js';

export const FORMS = ['loan', 'savings', 'leaving', 'payroll', 'ballot', 'other'];

function letterButton(file, label, method, kind) {
  const slip = { names: { account: (address) => nameIn(address, personOf(file)) }, more: () => identity(file) };
  return signButton(label, () => act([[method, { account: file.address }]], slip), kind);
}

/** @param {any} file the answer of staff_getMember @param {any} letter the answer of counter_getLetter, or null */
export const letterWarnings = (file, letter) => [
  letter?.stoppedAt &&
    banner(
      'bad',
      t('counter.stopped', { time: date(letter.stoppedAt, 'hour') }),
      holds(...SCREENS.counter.offices) && letterButton(file, t('counter.restore'), 'controls.restore_letter', 'link'),
    ),
  letter?.replacedAt &&
    banner(
      'warn',
      t('counter.replaced', { time: date(letter.replacedAt, 'hour') }),
      letter.canStop && t('counter.stopIt'),
    ),
];

/** @param {any} file @param {any} letter */
export function formsPanel(file, letter) {
  if (!holds('desk') || hasLeft(file) || file.status === 'deceased' || letter?.stoppedAt) return null;
  const fields = () => [identity(file), codeField(), hint(t('members.code.note'))];
  const open = (form) =>
    askButton(t(`counter.form.${form}`), fields, ({ code }) => beginServing(file, code, form), 'second');
  return panel(
    t('counter.withLetter'),
    letter?.canStop && letterButton(file, t('counter.stop'), 'controls.stop_letter', 'link'),
    h('div.counter-choices', FORMS.map(open)),
  );
}
