// The monthly review, `#accounting/review`. While one waits for signatures, everybody sees the list of that one.
import { act } from '../../act.js';
import { unhex } from '../../codec.js';
import { signButton } from '../../controls.js';
import { h } from '../../dom.js';
import { date, dayOf, language, t } from '../../i18n.js';
import { me } from '../../me.js';
import { decodeProgram } from '../../methods/programs.js';
import { ask, call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { exceptionList, loadExceptionList, sizeText } from '../audit/exception_list.js';
import { loadStatementComparison, statementComparison } from '../bank/comparison.js';
import { list } from '../list.js';
import { banner, panel } from '../parts.js';
import { personText } from '../people.js';
import { capitalised } from '../reports/fields.js';

/** The list that is being read. New blocks do not change it, so that it is what gets signed. */
let kept = null;

export function forgetReview() {
  kept = null;
}

/** The open requests that sign off a review after the last one, and do nothing else. */
async function listWaiting(last) {
  const found = [];
  for (let skip = 0; skip !== null;) {
    const page = await call('approvals_list', { address: me.address, skip });
    for (const item of page.items.filter(({ source, program }) => source === 'request' && program !== '0x')) {
      const [{ name, values }, ...more] = decodeProgram(item.program);
      if (name === 'controls.review' && !more.length && values.through >= (last?.height ?? 0))
        found.push({ ...item, through: Number(values.through), digest: values.document });
    }
    skip = page.next;
  }
  return found;
}

async function fetchReview(through) {
  let review = await call('controls_getReview', { through });
  while (review.next !== null) {
    const page = await call('controls_getReview', { through: review.through, skip: review.next });
    review = { ...page, items: [...review.items, ...page.items] };
  }
  return review;
}

/** @param {string[]} rest the last block of the review that is asked for */
export async function loadReview([through]) {
  const { last } = await ask({ 'last?': ['controls_lastReview'] });
  const open = await listWaiting(last);
  const waiting = open.find((one) => String(one.through) === through) ?? open[0];
  const key = [last?.number, waiting?.through, language()].join();
  if (kept?.key !== key) kept = { key, review: await fetchReview(waiting?.through ?? null) };
  const { review } = kept;
  const part = (id, isCounted) =>
    loadExceptionList(
      id,
      review.items.filter(({ counted }) => counted.length > 0 === isCounted),
    );
  const compared = await loadStatementComparison(dayOf(review.since));
  const lists = { counted: await part('counted', true), others: await part('others', false) };
  return { review, waiting, last, compared, ...lists };
}

function sums(rows) {
  const size = (key) => ({ key, label: t(`review.${key}`), value: (one) => sizeText(one[key], one.asset) });
  return list({
    id: 'sums',
    title: t('review.sums'),
    empty: t('review.noSums'),
    rows,
    isFixed: true,
    hasTools: false,
    columns: [
      { key: 'title', label: t('audit.kind'), value: (one) => capitalised(one.title) },
      ...['total', 'used', 'limit'].map(size),
    ],
  });
}

function signatures({ review, waiting, compared }) {
  if (compared.outcome?.answer?.comparison.agrees === false) return banner('bad', t('review.bankDiffers'));
  const { number, through, until, digest } = review;
  const say = (_, { isDone = false } = {}) =>
    t(isDone ? 'review.signed' : 'review.effect', { number, time: date(until, 'hour') });
  const offer = (made) =>
    h(
      'div.buttons',
      signButton(t('review.sign'), () => act([made], { say })),
    );
  if (!waiting) return offer(['controls.review', { through, document: unhex(digest) }]);
  const link = h('a', { href: `#approvals/${waiting.item}` }, t('approvals.seeRequest'));
  if (waiting.digest !== digest) return banner('bad', t('review.differs'), link);
  const who = [...new Set([waiting.maker, ...waiting.approvals])].map(personText).join(t('staff.comma'));
  return [
    banner('plain', t('review.waiting', { who, n: waiting.missing }), link),
    waiting.eligible.includes(me.address) &&
      offer(['controls.approve', { request: waiting.number, hash: sha256(unhex(waiting.program)) }]),
  ];
}

export function reviewTab(data) {
  const { review, last, counted, others, compared } = data;
  if (!review.isRunning) return h('p.empty', t('review.notRunning'));
  const period = t('reports.period', { first: date(review.since, 'hour'), last: date(review.until, 'hour') });
  return [
    last && banner('good', t('review.last', { number: last.number, time: date(last.time, 'hour') })),
    !review.isComplete && banner('warn', t('review.incomplete')),
    panel(t('review.title', review), period, h('p', t('review.note')), sums(review.sums)),
    panel(t('review.counted'), null, exceptionList(counted, t('review.counted'), t('review.none'))),
    panel(t('audit.tab.exceptions'), null, exceptionList(others, t('audit.tab.exceptions'), t('review.none'))),
    compared.accounts.length > 0 && statementComparison(compared),
    panel(t('review.signatures'), null, h('p', t('review.who')), signatures(data)),
  ];
}
