// A member's own part of a surplus, beside the vote that declares it; once it is paid, the slip.
import { h } from './dom.js';
import { amount, price, total } from './money.js';
import { card, hint, row, rows } from './parts.js';
import { dateOfDay, percent, t } from './words.js';

export const findPlan = (proposal) =>
  proposal.calls?.find((one) => one.contract === 'surplus' && one.method === 'declare')?.arguments.plan;

export function ownPart(part) {
  const money = (minor) => amount(minor, part.asset);
  const all = (name) => price(total(part.rows.map((one) => one[name])), part.asset);
  const line = (one) => {
    const { name, source, samples, ratePpm, pool, allPoints } = part.lines[one.line - 1];
    const points = source === 'noted' ? String : money;
    const how = ratePpm
      ? `${points(one.points)}${samples > 1 ? ` / ${samples}` : ''} × ${percent(ratePpm)}`
      : `${points(one.points)} / ${points(allPoints)} × ${money(pool)}`;
    const less = ['tax', 'kept'].filter((key) => +one[key]).map((key) => t(`part.${key}`, { sum: money(one[key]) }));
    return row({ sign: one.line, title: name, note: [`${how} = ${money(one.gross)}`, ...less].join('; '), end: money(one.paid) });
  };
  const day = part.rows[0]?.paidDay;
  return card(
    t('part.title', part),
    part.rows.length > 0 && h('p.effect', t(day ? 'part.paid' : 'part.comes', { sum: all('paid'), day: day && dateOfDay(day) })),
    rows(part.rows.map(line), t('part.none')),
    hint(t('part.whole', { result: money(part.steps.result), all: money(total(part.lines.map((one) => one.allGross))), left: money(part.steps.left) })),
    hint(t('part.alike', { names: part.alike.join(', ') })),
  );
}
