// Samples. The auditor records the hash of a secret first, and the block after it decides the draw.
import { act } from '../../act.js';
import { hex, random, utf8 } from '../../codec.js';
import { draft, form, numberField } from '../../controls.js';
import { h } from '../../dom.js';
import { dateOfDay, formatNumber, t } from '../../i18n.js';
import { keep, me } from '../../me.js';
import { amount } from '../../money.js';
import { call } from '../../rpc.js';
import { sha256 } from '../../sha256.js';
import { list } from '../list.js';
import { badge, panel, split, technical } from '../parts.js';
import { loadEngagements } from '../reports/access.js';
import { dayField, dayOfIso, selectField, selected } from '../reports/fields.js';
import { loadReport, whenReady } from '../reports/long.js';

/** @typedef {import('../list.js').Column} Column */

const SIZE_MAX = 9_999;
/** What can be sampled, and the part of an engagement's scope that each needs. */
const POPULATIONS = { loans: 'loans', savings: 'accounts', shares: 'accounts', balances: 'accounts' };

/** The secrets of this computer by their hashes. They say nothing of any member. */
const secrets = () => me.sampleSecrets ?? {};
const commitmentOf = (secret) => hex(sha256(new Uint8Array([...utf8('coopd audit secret'), ...secret])));

// A sample is recorded as `s1 loans 25a 2026-12-31`.
function readSeed(seed) {
  const [engagement, of, size, day] = seed.kind.split(' ');
  return {
    ...seed,
    engagement: Number(engagement.slice(1)),
    of,
    size: parseInt(size),
    isByAmount: size.endsWith('a'),
    day,
  };
}

/** @param {string[]} rest @param {import('../reports/access.js').Access} access */
export async function loadSamples([number], access) {
  const engagements = access.engagement ? [access.engagement] : (await loadEngagements()).map((one) => one.engagement);
  const lists = await Promise.all(engagements.map((engagement) => call('audit_listSeeds', { engagement })));
  const seeds = lists.flat().map(readSeed).reverse();
  const chosen = seeds.find((one) => String(one.document) === number);
  const secret = chosen?.nextBlock && secrets()[chosen.commitment];
  const params = secret && { engagement: chosen.engagement, secret, asset: me.asset };
  return {
    seeds,
    chosen,
    secret,
    outcome: params && (await loadReport('staff_drawSample', params, ({ sample }) => sample)),
  };
}

const titleOf = ({ of, day }) => t('audit.sampleOf', { what: t(`audit.of.${of}`), day: dateOfDay(dayOfIso(day)) });
const stateOf = ({ nextBlock, commitment }) => (!nextBlock ? 'waits' : commitment in secrets() ? 'drawn' : 'elsewhere');

const seedList = ({ seeds, chosen }) =>
  panel(
    t('audit.tab.samples'),
    null,
    list({
      id: 'samples',
      title: t('audit.tab.samples'),
      empty: t('audit.noSamples'),
      rows: seeds,
      hasTools: !chosen,
      key: (one) => one.document,
      route: (one) => `audit/samples/${one.document}`,
      isSelected: (one) => one === chosen,
      columns: [
        { key: 'of', label: t('audit.population'), value: (one) => t(`audit.of.${one.of}`) },
        { key: 'day', label: t('reports.day'), kind: 'day' },
        {
          key: 'isByAmount',
          label: t('audit.selection'),
          value: (one) => t(one.isByAmount ? 'audit.byAmount' : 'audit.byNumber'),
        },
        { key: 'size', label: t('audit.size'), kind: 'number' },
        {
          key: 'state',
          label: t('accounting.status'),
          value: (one) => t(`audit.sample.${stateOf(one)}`),
          cell: (one) => badge(t(`audit.sample.${stateOf(one)}`), stateOf(one) === 'drawn' ? 'good' : 'plain'),
        },
      ],
    }),
  );

function drawn({ chosen, secret, outcome }) {
  const title = titleOf(chosen);
  if (!outcome) return panel(title, null, h('p.empty', t(`audit.sample.${stateOf(chosen)}.note`)));
  const hasNumbers = ['loans', 'savings'].includes(chosen.of);
  const table = ({ sample: { rows, population, total } }) => {
    const note = t('audit.drawnOf', { n: rows.length, count: formatNumber(population), sum: amount(total) });
    const columns = /** @type {Column[]} */ ([
      { key: 'member', label: t('accounting.member'), kind: 'person' },
      ...(hasNumbers ? [{ key: 'row', label: t(`audit.number.${chosen.of}`), kind: 'number' }] : []),
      { key: 'amount', label: t('amount'), kind: 'amount' },
    ]);
    return [h('p.soft', note), list({ id: 'sample', title, note, rows, columns })];
  };
  return panel(
    title,
    null,
    whenReady(outcome, table),
    technical(h('p.small', t('audit.secretNote')), h('p.ref', secret)),
  );
}

function newSample(access) {
  const populations = Object.keys(POPULATIONS)
    .filter((name) => access.covers(POPULATIONS[name]))
    .map((name) => [name, t(`audit.of.${name}`)]);
  const selections = [
    ['n', t('audit.byNumber')],
    ['a', t('audit.byAmount')],
  ];
  const size = numberField('size', t('audit.size'), 1);
  draft.day ??= access.last;
  async function record({ size: rows, day }) {
    const [of, secret] = [selected('of', populations), random(32)];
    // Refused now rather than later, when the secret would stand unused in the list.
    await call('audit_listHoldings', { of, day, asset: me.asset, after: 2 ** 32 - 1 });
    const [commitment, kind] = [
      commitmentOf(secret),
      `s${access.engagement} ${of} ${rows}${selected('by', selections)} ${day}`,
    ];
    keep({ sampleSecrets: { ...secrets(), [commitment]: hex(secret) } });
    const say = ({ values }, { isDone }) => {
      const seed = readSeed(values);
      return t(`audit.${isDone ? 'done' : 'effect'}.sample`, { n: seed.size, title: titleOf(seed) });
    };
    await act([['docs.register', { commitment, kind, keepUntil: 0 }]], { say });
  }
  const items = [
    selectField('of', t('audit.population'), populations),
    dayField('day', t('reports.day')),
    { ...size, read: (typed) => (size.read(typed) <= SIZE_MAX ? size.read(typed) : null), wrong: t('audit.badSize') },
    selectField('by', t('audit.selection'), selections),
    h('p.soft.small', t('audit.sampleNote')),
  ];
  return populations.length > 0 && panel(t('audit.newSample'), null, form(items, t('audit.recordSample'), record));
}

export function samplesTab(data) {
  const main = [seedList(data), data.chosen && drawn(data)];
  const side = data.access.engagement && newSample(data.access);
  return side ? split(main, side) : main;
}
