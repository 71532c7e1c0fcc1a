// Findings and their answers. The member directory keeps the texts, and the ledger has their digests.
import { act } from '../../act.js';
import { FindingState, FindingWeight } from '../../constants.js';
import { clearDraft, draft, form, signButton } from '../../controls.js';
import { h, redraw } from '../../dom.js';
import { DAY, date, dayOf, t, today } from '../../i18n.js';
import { me } from '../../me.js';
import { call } from '../../rpc.js';
import { list } from '../list.js';
import { badge, banner, panel, split } from '../parts.js';
import { personText } from '../people.js';
import { dayField, dayOfIso, isoDay, selectField, selected, textArea } from '../reports/fields.js';
import { holds, officeTitle, user } from '../user.js';
import { putItem } from '../uploads.js';

const WEIGHTS = { remark: FindingWeight.REMARK, minor: FindingWeight.MINOR, major: FindingWeight.MAJOR };
const ANSWER_DAYS = 14;
const OWNERS = ['treasurer', 'board'];
const EXCERPT_CHARS = 70;
/** What stands in the place of a text that is needed and was left empty. */
const MISSING = null;

/** @param {string[]} rest @param {string} base the route of the list */
export async function loadFindings([number], base) {
  const findings = (await call('staff_listFindings')).map(({ finding, text, answer }) => ({
    ...finding,
    words: text,
    answerWords: answer,
  }));
  return { findings, base, chosen: findings.find((one) => String(one.finding) === number) };
}

const stateText = ({ state, isOverdue }) => t(`audit.state.${isOverdue ? 'overdue' : state}`);
const stateBadge = (one) =>
  badge(stateText(one), one.isOverdue ? 'bad' : ({ open: 'warn', answered: 'good' }[one.state] ?? 'plain'));
const wordsOf = (one) => one.words ?? t(one.text ? 'audit.sealed' : 'audit.disputed');

function excerpt(one) {
  const letters = [...wordsOf(one)];
  return letters.length > EXCERPT_CHARS ? `${letters.slice(0, EXCERPT_CHARS).join('')}…` : letters.join('');
}

function findingList({ findings, base, chosen }, corner) {
  return panel(
    t('audit.tab.findings'),
    corner,
    list({
      id: 'findings',
      title: t('audit.tab.findings'),
      empty: t('audit.noFindings'),
      rows: findings,
      key: (one) => one.finding,
      route: (one) => `${base}/${one.finding}`,
      isSelected: (one) => one === chosen,
      columns: [
        { key: 'finding', label: t('accounting.number') },
        { key: 'words', label: t('audit.finding'), value: wordsOf, cell: excerpt },
        { key: 'weight', label: t('audit.weight'), value: (one) => t(`audit.weight.${one.weight}`) },
        { key: 'owner', label: t('audit.owner'), value: (one) => officeTitle(one.owner) },
        { key: 'due', label: t('audit.due'), kind: 'day', value: (one) => dayOf(one.due) },
        { key: 'state', label: t('accounting.status'), value: stateText, cell: stateBadge },
      ],
    }),
  );
}

const wordsField = (label) => textArea('words', label, draft.words === MISSING && t('audit.needsWords'));

/** Sign a call with the digest of what was typed, and put that text on file. */
async function signWithWords(name, values, key) {
  const text = (draft.words ?? '').trim();
  if (!text) {
    draft.words = MISSING;
    return redraw();
  }
  const { commitment, calls } = await putItem('directory_putNote', { text, topic: 'finding' });
  const say = (one, { isDone }) => {
    const { owner, due, finding } = one.values;
    const gaps = {
      n: finding,
      office: owner && officeTitle(owner),
      day: date(due || me.coop.time + ANSWER_DAYS * DAY),
    };
    return t(`audit.${isDone ? 'done' : 'effect'}.${one.name === name ? key : 'file'}`, gaps);
  };
  await act([[name, { ...values, text: commitment }], ...calls.map((one) => [one.method, one.arguments])], {
    say,
    more: () => [h('p.said', t('quoted', { text }))],
    done: clearDraft,
  });
}

const needsDirectory = () => h('p.soft', t('audit.needsDirectory'));

function newFinding({ engagement = 0 }) {
  const weights = ['minor', 'major', 'remark'].map((name) => [WEIGHTS[name], t(`audit.weight.${name}`)]);
  const owners = OWNERS.map((office) => [office, officeTitle(office)]);
  draft.due ??= isoDay(today() + ANSWER_DAYS);
  function raise({ due }) {
    const lastSecond = engagement && (dayOfIso(due) + 1) * DAY - me.coop.utcOffset - 1;
    const values = {
      engagement,
      weight: selected('weight', weights),
      owner: selected('owner', owners),
      due: lastSecond,
    };
    return signWithWords('audit.raise', values, 'raise');
  }
  const items = [
    wordsField(t('audit.whatFound')),
    selectField('weight', t('audit.weight'), weights),
    ...(engagement
      ? [selectField('owner', t('audit.owner'), owners), dayField('due', t('audit.due'))]
      : [h('p.soft', t('audit.treasurerAnswers'))]),
  ];
  return panel(
    t('audit.newFinding'),
    null,
    user.hasDirectory ? form(items, t('audit.raise'), raise) : needsDirectory(),
  );
}

function nextStep({ finding, state, owner, raisedBy, engagement }, access) {
  if (state === 'open' && holds(owner)) {
    const answer = () => signWithWords('audit.answer', { finding }, 'answer');
    return user.hasDirectory
      ? form([wordsField(t('audit.yourAnswer'))], t('audit.sendAnswer'), answer)
      : needsDirectory();
  }
  const maySettle = access.engagement >= engagement || (!engagement && raisedBy === user.address);
  if (state !== 'answered' || !maySettle) return null;
  const settle = (to, key) => () =>
    act([['audit.settle', { finding, state: to }]], {
      say: ({ values }, { isDone }) => t(`audit.${isDone ? 'done' : 'effect'}.${key}`, { n: values.finding }),
    });
  return h(
    'div.foot',
    signButton(t('audit.close'), settle(FindingState.CLOSED, 'close')),
    signButton(t('audit.reopen'), settle(FindingState.OPEN, 'reopen'), 'second'),
  );
}

const details = (one, access) =>
  panel(
    t('audit.findingNumber', { n: one.finding }),
    stateBadge(one),
    h(
      'p.soft.small',
      t('audit.raisedBy', {
        weight: t(`audit.weight.${one.weight}`),
        who: personText(one.raisedBy),
        day: date(one.raised),
      }),
    ),
    h('p.words', wordsOf(one)),
    one.answer && [
      h('h3', h('b', t('audit.answerOf', { office: officeTitle(one.owner) }))),
      h('p.words', one.answerWords ?? t('audit.sealed')),
    ],
    one.state === 'open' &&
      banner(
        one.isOverdue ? 'bad' : 'warn',
        t('audit.mustAnswer', { office: officeTitle(one.owner), day: date(one.due) }),
      ),
    nextStep(one, access),
  );

export function findingsTab(data) {
  const { chosen, access, base } = data;
  const mayRaise = Boolean(access.engagement) || holds('supervisors');
  const corner = mayRaise && chosen && h('a', { href: `#${base}` }, t('audit.newFinding'));
  const side = chosen ? details(chosen, access) : mayRaise && newFinding(access);
  return side ? split(findingList(data, corner), side) : findingList(data, null);
}
