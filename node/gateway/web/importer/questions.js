// Questions with their choices. What is chosen waits in the draft, also on other pages of a long list, and is
// saved together: each saving has the files read again.
import { amountField, draft, form, input, write } from '../controls.js';
import { h } from '../dom.js';
import { t } from '../i18n.js';
import { amount, parseAmount, plainAmount } from '../money.js';
import { Refused } from '../rpc.js';
import { begin } from './command.js';
import { describe, pager, sentence } from './findings.js';

const MANY_CHOICES = 6;
const CHOSEN = 'chosen-';
const AMOUNT = 'amount-';

function listChosen() {
  const chosen = Object.entries(draft).filter(([name, value]) => name.startsWith(CHOSEN) && value.trim());
  return Object.fromEntries(chosen.map(([name, value]) => [name.slice(CHOSEN.length), value.trim()]));
}

async function save(answers) {
  if (!Object.keys(answers).length) throw new Refused('unanswered');
  await begin('answer', { answers }, 'read');
  for (const name in draft) if (name.startsWith(CHOSEN) || name.startsWith(AMOUNT)) delete draft[name];
}

function withChoices(question) {
  const { choices, takesNumber, answer } = question;
  const name = CHOSEN + question.subject;
  const chosen = draft[name] ?? answer;
  const option = ([value, meaning]) =>
    h(
      'label',
      h('input', { type: 'radio', name, checked: value === chosen, onchange: () => write(name, value) }),
      h('span', meaning ? [sentence(meaning), h('small', value)] : value),
    );
  const isListed = choices.some(([value]) => value === chosen);
  return h(
    choices.length > MANY_CHOICES ? 'fieldset.choice.many' : 'fieldset.choice',
    h('legend', describe(question)),
    choices.map(option),
    takesNumber && input({ name, label: t('otherMember'), value: isListed ? '' : (chosen ?? '') }),
  );
}

function withAmounts(question) {
  const fields = question.amounts.map(([, label, suggested], at) => {
    const name = `${AMOUNT}${question.subject}-${at}`;
    draft[name] ??= amount(suggested);
    return { ...amountField(name, sentence(label)), read: parseAmount, wrong: t('badSum', { sum: amount(2550) }) };
  });
  const confirm = (values) => {
    const typed = question.amounts.map(([key], at) => [key, plainAmount(values[fields[at].name])]);
    return save({ ...listChosen(), [question.subject]: Object.fromEntries(typed) });
  };
  return h('div.amounts', h('p.question', describe(question)), form(fields, t('confirmAmounts'), confirm));
}

export function questionsView(reading, kind) {
  const { items } = reading[kind];
  const choosing = items.filter(({ amounts }) => !amounts.length).map(withChoices);
  const turning = pager(reading, kind);
  return [
    choosing.length > 0 ? form([...choosing, turning], t('saveAnswers'), () => save(listChosen())) : turning,
    items.filter(({ amounts }) => amounts.length).map(withAmounts),
  ];
}
