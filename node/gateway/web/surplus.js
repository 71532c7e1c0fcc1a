// A member's own part of a surplus, beside the vote that declares it; once it is paid, the slip.
import { h } from './dom.js';
import { holder } from './holder.js';
import { dateOfDay, percent, t } from './i18n.js';
import { visit } from './me.js';
import { amount, price, total } from './money.js';
import { card, hint, row, rows } from './parts.js';
import { ask } from './rpc.js';

/** An executed proposal has lost its program: beside it stands the newest plan, if that is declared. */
export async function loadPart({ calls, type, state }) {
  const plan = calls?.find((one) => one.contract === 'surplus' && one.method === 'declare')?.arguments.plan;
  const shown = visit.proof && (plan || (type === 'surplus' && state === 'executed'));
  const { part } = await ask({ 'part?': shown && ['surplus_getPart', { address: holder().address, plan }] });
  return (plan || part?.state !== 'confirmed') && part;
}

export function ownPart(part) {
  const money = (minor) => amount(minor, part.asset);
  const paid = (one) => total([one.paid, part.keptAsMoney && one.kept]);
  const line = (one) => {
    const { name, source, samples, ratePpm, pool, allPoints } = part.lines[one.line - 1];
    const points = source === 'noted' ? String : money;
    const how = ratePpm
      ? `${points(one.points)}${samples > 1 ? ` / ${samples}` : ''} × ${percent(ratePpm)}`
      : `${points(one.points)} / ${points(allPoints)} × ${money(pool)}`;
    const less = (key) => +one[key] && t(`part.${key}`, { sum: money(one[key]) });
    const note = [`${how} = ${money(one.gross)}`, less('tax'), !part.keptAsMoney && less('kept')];
    return row({ sign: one.line, title: name, note: note.filter(Boolean).join(t('semicolon')), end: money(paid(one)) });
  };
  const day = part.rows[0]?.paidDay;
  const key = day ? 'part.paid' : part.refusal ? 'part.refused' : 'part.comes';
  const text = t(key, { sum: price(total(part.rows.map(paid)), part.asset), day: day && dateOfDay(day) });
  const all = money(total(part.lines.map((one) => one.allGross)));
  return card(
    t('part.title', part),
    part.rows.length > 0 && h('p.effect', text),
    rows(part.rows.map(line), t('part.none')),
    hint(t('part.whole', { result: money(part.steps.result), all, left: money(part.steps.left) })),
    hint(t('part.alike', { names: part.alike.join(t('comma')) })),
  );
}
