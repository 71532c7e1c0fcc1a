// The third step: build the opening balances, do a dry run, get the board's decision, and import.
import { button } from '../controls.js';
import { h } from '../dom.js';
import { formatNumber, t } from '../i18n.js';
import { price } from '../money.js';
import { card, facts, hint } from '../parts.js';
import { begin, landing, progress, taskView } from './command.js';

const command = (text) => h('code', text);

function making(state) {
  const make = (again) => begin('make', { again });
  const isInUse = state.failure?.lines.at(-1).endsWith('books.in_use');
  return card(
    t('book'),
    hint(t('makeNote')),
    taskView(state, 'make', isInUse && button(t('makeAgain'), () => make(true), 'second')),
    !state.task && button(t('make'), () => make(false)),
  );
}

/** Commands stand on lines of their own, indented. */
const lines = (text) => text.split('\n').map((line) => (line.startsWith(' ') ? command(line.trim()) : h('p', line)));

function nextStep({ root, stage, question, proposal, ...book }) {
  const load = (text, task, asBoard = false) => button(text, () => begin('load', { root, asBoard }, task));
  if (stage === 'begun')
    return [progress(t('begun'), book.count, book.done, book.total), load(t(book.done ? 'goOn' : 'load'), 'load')];
  if (question)
    return h(
      'div.answer',
      landing('try'),
      h('p.tick', t('tried')),
      h('p.said', question),
      load(t('yesLoad'), 'load', true),
    );
  if (proposal) return h('div.answer', landing('try'), lines(proposal), h('b', { role: 'status' }, t('waits')));
  return [hint(t(stage === 'stopped' ? 'stoppedNote' : 'tryNote')), load(t('try'), 'try')];
}

const finished = ({ quotedFolder }) => [
  h('div.answer', landing('load', 'try'), h('p.effect', t('loaded')), h('p', t('loadedNote'))),
  card(
    t('next'),
    h(
      'ol.findings',
      [
        ['letters', `coopd import letters ${quotedFolder} --out DIR`],
        ['compare', `coopd import reconcile ${quotedFolder} --export DIR`],
        ['seal', `coopd import archive ${quotedFolder}`],
      ].map(([name, typed]) => h('li', h('b', t(`next.${name}`)), hint(t(`next.${name}Note`)), command(typed))),
    ),
  ),
];

export function balancesView(state) {
  const { book, reading, task } = state;
  if (!book) return reading?.outcome === 'ready' && making(state);
  const isFinished = book.stage === 'finished';
  const holding = ([name, n, sum]) => [t(`holding.${name}`, { count: formatNumber(n) }), price(sum)];
  return h(
    'div.parts',
    isFinished && finished(state),
    card(
      t('book'),
      h('p.said', landing('make'), book.title),
      facts(...book.holdings.map(holding), [t('root'), h('p.ref', book.root)]),
      book.notes.length > 0 &&
        h(
          'div.notice',
          h('b', t('departures')),
          book.notes.map((note) => h('p', note)),
        ),
      taskView(state, 'try'),
      taskView(state, 'load'),
      task?.name === 'load' && hint(t(task.count ? 'mayClose' : 'passphrase')),
      !task && !isFinished && nextStep(book),
    ),
  );
}
