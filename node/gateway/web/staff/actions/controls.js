// The controls of a generated form in the back office: lists by name, the member search, and files.
import { findAddress, parseAddress } from '../../address.js';
import { button, choice, draft, input, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { fileChooser } from '../../methods/fields.js';
import { capital } from '../../methods/values.js';
import { price } from '../../money.js';
import { ask } from '../../rpc.js';
import { technical } from '../parts.js';
import { memberPicker, pickedMember } from '../people.js';
import { uploadChooser } from './documents.js';

/**
 * A list from which one option is chosen.
 * @param {string} path its name in the draft
 * @param {string} label
 * @param {[any, string][]} options value and text of each
 * @param {any} chosen a value that is none of them leaves it open
 * @param {(value: any) => void} choose
 * @param {string | false} [wrong]
 */
export function select(path, label, options, chosen, choose, wrong) {
  const at = options.findIndex(([value]) => value === chosen);
  const onchange = ({ target }) => choose(options[target.value]?.[0]);
  return h(
    'label.field',
    h('span', label),
    h(
      'select',
      { id: `field-${path}`, onchange, 'aria-invalid': wrong && 'true' },
      h('option', { value: '', selected: at < 0, disabled: true, hidden: at >= 0 }, t('actions.choose')),
      options.map(([, text], place) => h('option', { value: place, selected: place === at }, capital(text))),
    ),
    wrong && h('span.wrong', { role: 'alert' }, wrong),
  );
}

/**
 * The controls of one drawing of a form. `listOpen()` names those that are still to be filled in.
 * @param {boolean} isChecked the form was submitted, so what is missing is marked
 * @param {(field: any) => boolean} [isUploaded] the file of an argument goes to the directory
 */
export function makeControls(isChecked, isUploaded = () => false) {
  const checks = new Map();
  const need = (path, isFilled, text = t('needed')) => (checks.set(path, isFilled), isChecked && !isFilled && text);

  function choose(field, path, label, options, usual) {
    const isFlag = field.form === 'flag';
    const first = isFlag || field.isOptional || options.length === 1 ? options[0]?.[0] : usual;
    const chosen = options.some(([value]) => value === draft[path]) ? draft[path] : first;
    const set = (value) => write(path, value);
    const wrong = need(path, chosen !== undefined, options.length ? t('needed') : t('actions.nothingToChoose'));
    const yesOrNo = () =>
      choice(
        label,
        options.map(([value, text]) => [value, capital(text)]),
        chosen,
        set,
      );
    return {
      items: [isFlag ? yesOrNo() : select(path, label, options, chosen, set, wrong)],
      chosen,
      value: () => chosen,
    };
  }

  function person(field, path, label) {
    const isByAccount = field.form === 'address';
    const typed = isByAccount && !pickedMember(path) && draft[`${path}.address`]?.trim();
    const address = typed ? findAddress(typed) : pickedMember(path)?.address;
    const value = (isByAccount ? address && parseAddress(address) : pickedMember(path)?.member) ?? null;
    const mistake = typed ? t('badAddress') : pickedMember(path) ? t('actions.noMember') : t('actions.pickMember');
    const wrong = need(path, Boolean(value) || (field.isOptional && !typed && !pickedMember(path)), mistake);
    const other =
      isByAccount &&
      !pickedMember(path) &&
      technical(input({ name: `${path}.address`, label: t('actions.address', { label }) }));
    const picker = memberPicker({ name: path, label, wrong, includesStaff: isByAccount });
    return { items: [h('div', picker, other)], value: () => value };
  }

  function file(field, path, label, read) {
    const [value] = read((draft[path] ?? '').trim()) ?? [];
    const wrong = need(path, value !== undefined, t('form.badBytes'));
    const checksum = technical(input({ name: path, label: t('actions.checksum', { label }) }));
    const chooser = isUploaded(field)
      ? uploadChooser(`${path}.file`, label)
      : fileChooser(path, t('actions.file', { label }));
    return {
      items: [h('div', chooser, checksum, wrong && h('p.wrong', { role: 'alert' }, wrong))],
      value: () => value,
    };
  }

  /** Returns the part that takes the place of a typed field, or null. */
  function replace(field, path, label, read, typed) {
    if (field.form === 'address' || field.kind === 'member') return person(field, path, label);
    if (field.kind === 'loan') return { ...typed, items: [...typed.items, loanFinder(path)] };
    return field.form === 'file' ? file(field, path, label, read) : null;
  }

  return { choose, replace, listOpen: () => [...checks].filter(([, isFilled]) => !isFilled).map(([path]) => path) };
}

/** Find a loan by its borrower. */
function loanFinder(path) {
  const choose = async (one) => {
    const { loans, products } = await ask({
      'loans?': one?.member && ['lending_loans', { member: one.member }],
      products: ['lending_products'],
    });
    const describe = ({ loan, product, principal }) => {
      const { name, asset } = products.find((terms) => terms.product === product);
      return [loan, t('actions.loan', { name, loan, sum: price(principal, asset) })];
    };
    write(`${path}.loans`, loans?.map(describe));
  };
  const loans = pickedMember(`${path}.borrower`) && draft[`${path}.loans`];
  const offer = ([loan, text]) => button(text, () => write(path, String(loan)), 'quiet');
  return h(
    'details',
    h('summary', t('actions.findLoan')),
    memberPicker({ name: `${path}.borrower`, label: t('form.borrower'), choose }),
    loans && (loans.length ? h('div.buttons', loans.map(offer)) : h('p.hint', t('actions.noLoans'))),
  );
}
