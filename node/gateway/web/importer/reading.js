// The second step: what was read. Problems and questions first, then the totals against the trial balance.
import { h } from '../dom.js';
import { formatNumber, t } from '../i18n.js';
import { card, facts, hint, sum, table } from '../parts.js';
import { landing } from './command.js';
import { finding, pager, sentence, titleOf } from './findings.js';
import { questionsView } from './questions.js';

function verdict({ outcome, problems, questions }, isMade) {
  const n = (outcome === 'refused' ? problems : questions).total;
  return h(
    outcome === 'refused' ? 'div.notice' : 'div.answer',
    landing('read'),
    h('p.effect', t(`outcome.${outcome}`, { n, count: formatNumber(n) })),
    !isMade && h('p', t(`then.${outcome}`)),
  );
}

function total({ label, rows, books, parts }, [ofRows, ofBooks, ofDifference]) {
  const difference = books === null ? null : BigInt(rows) - BigInt(books);
  const compared = difference ? h('p.wrong', t('differs')) : h('p.tick', t('agrees'));
  return h(
    'div.total',
    h('div.jar', h('h3', sentence(label)), books === null ? hint(t('notCompared')) : compared),
    facts(
      [sentence(ofRows), sum(rows)],
      ...parts.map(([name, amount]) => [h('small', sentence(name)), h('small', sum(amount))]),
      books !== null && [sentence(ofBooks), sum(books)],
      !!difference && [sentence(ofDifference), h('span.wrong', sum(difference))],
    ),
  );
}

const folded = (title, ...body) => h('details', h('summary', title), body);

function accounts({ title, items }) {
  const lines = items.map(([name, balance, number, what]) => [[name, h('small', `${number} ${what}`)], balance]);
  return lines.length > 0 && folded(title, table(title, [t('accountAndClass'), t('debitsAbove')], lines));
}

function preview(reading) {
  const { title, interest, heads, items } = reading.preview;
  const [label, amount] = interest;
  return card(
    title,
    facts([sentence(label), sum(amount)]),
    table(title, heads.map(sentence), items),
    pager(reading, 'preview'),
  );
}

const listed = (reading, kind) => [h('ul.findings', reading[kind].items.map(finding)), pager(reading, kind)];

export function readingView({ reading, book }) {
  if (!reading) return null;
  const has = (kind) => reading[kind].total > 0;
  const title = (kind) => titleOf(reading[kind]);
  return h(
    'div.parts',
    verdict(reading, !!book),
    has('problems') && card(title('problems'), listed(reading, 'problems')),
    has('questions') && card(title('questions'), questionsView(reading, 'questions')),
    !has('questions') && has('optional') && card(title('optional'), questionsView(reading, 'optional')),
    card(
      reading.title,
      h(
        'div.counts',
        reading.counts.map(([label, n]) => h('div', h('p.label', sentence(label)), h('p.big', n))),
      ),
      h(
        'div.totals',
        reading.totals.map((one) => total(one, reading.heads)),
      ),
      accounts(reading.accounts),
      has('answered') && folded(title('answered'), questionsView(reading, 'answered')),
      has('skipped') && folded(title('skipped'), listed(reading, 'skipped')),
    ),
    has('preview') && preview(reading),
    has('notes') && card(title('notes'), listed(reading, 'notes')),
  );
}
