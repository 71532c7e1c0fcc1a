// The surplus of a closed year: the board's plan, the servers' calculation, the members' vote, and the payment.
import { FIRST_RESULT } from '../../calls.js';
import { ProposalState } from '../../constants.js';
import { button, draft, form, numberField, signButton, write } from '../../controls.js';
import { h } from '../../dom.js';
import { date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { price } from '../../money.js';
import { ask } from '../../rpc.js';
import { review } from '../actions/review.js';
import { banner, panel } from '../parts.js';
import { holds } from '../user.js';
import { loadYear, waitingBanner } from './closing.js';
import { loadChoices, planForm, previewPanel, sumsList } from './plan_form.js';

const STEPS = ['close', 'plan', 'calculate', 'vote', 'pay'];
const WHOLE_BP = 10_000;
const SHARES_MAX = 1_000_000_000;

export async function loadSurplus() {
  const [data, choices] = await Promise.all([loadYear('surplus.plan'), loadChoices()]);
  const { plan } = data.year;
  const more = await ask({
    record: plan && ['surplus_plan', { plan: plan.plan }],
    vote: plan?.proposal && ['voting_proposal', { proposal: plan.proposal }],
  });
  return { ...data, ...more, choices };
}

function stepOf({ isClosed, plan }) {
  if (!isClosed) return 'close';
  if (!plan || plan.refusal || draft.isNewPlan) return 'plan';
  return { planned: 'calculate', confirmed: 'vote', declared: 'pay', paid: 'done' }[plan.state];
}

function progress(step) {
  const reached = step === 'done' ? STEPS.length : STEPS.indexOf(step);
  const item = (name, at) =>
    h(
      'li',
      { 'aria-current': at === reached && 'step' },
      h(at < reached ? 'span.passed' : 'span.open-item', t(`accounting.stage.${name}`)),
    );
  return h('ol.stages', { 'aria-label': t('accounting.stages') }, STEPS.map(item));
}

/** Shares of one minor unit that earn nothing, with the strictest solvency test of the other classes. */
const keptClass = (year, days, classes) => ({
  name: t('accounting.keptClass', { year }),
  asset: me.asset,
  par: '1',
  membership: false,
  minimum: 0,
  maximum: SHARES_MAX,
  redeemAfterDays: days,
  yearlyCapBp: WHOLE_BP,
  solvencyBp: classes.length ? Math.max(...classes.map((one) => one.solvencyBp)) : WHOLE_BP,
  dividendCapPpm: 0,
});

function proposal({ year: { year, plan }, record, choices }) {
  const slip = { title: t('accounting.voteTitle', { year }) };
  /** @returns {import('../../calls.js').Call} */
  const declare = (kept) => ['surplus.declare', { plan: plan.plan, kept }];
  const label = t('accounting.putToVote');
  if (record.summary.sums.every((one) => one.kept === '0'))
    return h(
      'div.buttons',
      signButton(label, () => review([declare(0)], slip)),
    );
  const propose = ({ days }) =>
    review([['shares.create_class', keptClass(year, days, choices.classes)], declare(FIRST_RESULT)], slip);
  return h('div.filters', form([numberField('days', t('accounting.keptDays'))], label, propose));
}

function voting(data) {
  const { vote } = data;
  if (vote?.state === ProposalState.PASSED)
    return banner('good', t('accounting.votePassed'), t('accounting.paysFrom', { time: date(vote.ready, 'hour') }));
  if (vote)
    return banner(
      'warn',
      t('accounting.voteRuns'),
      vote.ends > 0 && t('accounting.voteEnds', { time: date(vote.ends, 'hour') }),
    );
  return [
    banner('good', t('accounting.confirmed'), t('accounting.confirmed.note')),
    holds('board') && [
      proposal(data),
      h(
        'p',
        button(t('accounting.otherPlan'), () => write('isNewPlan', true), 'link'),
      ),
    ],
  ];
}

function planPanel(data, step) {
  const { year, record } = data;
  const sums = record.summary?.sums.map((one, at) => ({
    ...one,
    name: record.lines[at].name,
    paid: String(BigInt(one.gross) - BigInt(one.tax) - BigInt(one.kept)),
  }));
  const report = (name) => h('a', { href: `#reports/${name}` }, t(`reports.name.${name}`));
  const states = {
    calculate: () => banner('warn', t('accounting.calculating'), t('accounting.calculating.note')),
    vote: () => voting(data),
    pay: () => banner('warn', t('accounting.paying'), t('accounting.paying.note')),
    done: () => banner('good', t('accounting.paid'), t('accounting.paid.note')),
  };
  return panel(
    t('accounting.planOf', { year: year.year }),
    sums && h('div.buttons', report('plan'), step === 'done' && report('tax')),
    sums && sumsList('totals', sums),
    states[step](),
  );
}

function content(data, step) {
  const { year, request, choices } = data;
  if (step === 'close')
    return h(
      'section.card',
      h(
        'p',
        t('accounting.closeFirst', { year: year.year }),
        ' ',
        h('a', { href: '#accounting/closing' }, t('accounting.toChecklist')),
      ),
    );
  if (step !== 'plan') return planPanel(data, step);
  if (request) return waitingBanner(request, t('accounting.planWaits'));
  if (!data.access.preparesAll && !holds('board', 'treasurer'))
    return h('section.card', h('p.empty', t('accounting.noPlan')));
  return [
    year.plan?.refusal && banner('bad', t('accounting.planVoid'), year.plan.refusal),
    h('div.plan', planForm(year.year, choices), previewPanel(data.access.preparesAll || holds('board'))),
  ];
}

export function surplusTab(data) {
  const step = stepOf(data.year);
  const result =
    data.year.isClosed &&
    h('p', h('span.soft', t('accounting.resultOf', { year: data.year.year })), ' ', h('b', price(data.year.result)));
  return [h('div.card.stage-card', progress(step), result), content(data, step)];
}
