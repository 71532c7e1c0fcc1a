// A member's own part of a surplus, beside the vote that declares it; once it is paid, the slip.
import { h } from './dom.js';
import { me, visit } from './me.js';
import { amount, price, total } from './money.js';
import { card, hint, row, rows } from './parts.js';
import { ask } from './rpc.js';
import { dateOfDay, percent, t } from './words.js';

/** An executed proposal has lost its program: beside it stands the newest plan, if that is declared. */
export async function loadPart({ calls, type, state }) {
  const plan = calls?.find((one) => one.contract === 'surplus' && one.method === 'declare')?.arguments.plan;
  const isWanted = visit.proof && (plan || (type === 'surplus' && state === 'executed'));
  const { part } = await ask({ 'part?': isWanted && ['surplus_getPart', { address: me.address, plan }] });
  return (plan || part?.state !== 'confirmed') && part;
}

export function ownPart(part) {
  const money = (minor) => amount(minor, part.asset);
  const inMoney = (one) => ({ ...one, kept: 0, paid: total([one.paid, one.kept]) });
  const own = part.keptAsMoney ? part.rows.map(inMoney) : part.rows;
  const all = (name) => price(total(own.map((one) => one[name])), part.asset);
  const line = (one) => {
    const { name, source, samples, ratePpm, pool, allPoints } = part.lines[one.line - 1];
    const points = source === 'noted' ? String : money;
    const how = ratePpm
      ? `${points(one.points)}${samples > 1 ? ` / ${samples}` : ''} × ${percent(ratePpm)}`
      : `${points(one.points)} / ${points(allPoints)} × ${money(pool)}`;
    const less = ['tax', 'kept'].filter((key) => +one[key]).map((key) => t(`part.${key}`, { sum: money(one[key]) }));
    const note = [`${how} = ${money(one.gross)}`, ...less].join('; ');
    return row({ sign: one.line, title: name, note, end: money(one.paid) });
  };
  const day = part.rows[0]?.paidDay;
  const fate = day ? 'part.paid' : part.refusal ? 'part.refused' : 'part.comes';
  const outcome = t(fate, { sum: all('paid'), day: day && dateOfDay(day) });
  const ofAll = money(total(part.lines.map((one) => one.allGross)));
  return card(
    t('part.title', part),
    part.rows.length > 0 && h('p.effect', outcome),
    rows(own.map(line), t('part.none')),
    hint(t('part.whole', { result: money(part.steps.result), all: ofAll, left: money(part.steps.left) })),
    hint(t('part.alike', { names: part.alike.join(', ') })),
  );
}
