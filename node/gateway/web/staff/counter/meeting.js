// Planning a general meeting: when to file each type of proposal, so that voting ends on its evening.
import { draft, input } from '../../controls.js';
import { h } from '../../dom.js';
import { DAY, date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { typeName } from '../../methods/book.js';
import { capital } from '../../methods/values.js';
import { hint, table } from '../../parts.js';
import { ask, call } from '../../rpc.js';
import { banner, panel } from '../parts.js';
import { listOpenProposals } from './agenda.js';

export async function load() {
  const rules = ask({ types: ['voting_policies'], calendar: ['voting_calendar'] });
  const [{ types, calendar }, open] = await Promise.all([rules, listOpenProposals()]);
  const policies = [];
  for (const { type } of types) policies.push(await call('voting_policy', { type }));
  return { types: policies, calendar, open };
}

/** @param {any} data @param {number} local the end of voting on the co-op's clocks, in seconds */
function filingTimes({ types, calendar }, local) {
  const day = Math.floor(local / DAY);
  const isRestDay = calendar.weekdays.includes((day + 3) % 7) || calendar.holidays.includes(day);
  const line = ({ name, discussion, voting }) => {
    const time = local - me.coop.utcOffset - discussion - voting;
    return [capital(typeName(name)), time < me.coop.time ? t('counter.meeting.tooLate') : date(time, 'hour')];
  };
  const heads = [t('governance.type'), t('counter.meeting.fileAt')];
  return [
    isRestDay && banner('warn', t('counter.meeting.restDay')),
    table(heads[1], heads, types.filter(({ sponsors }) => !sponsors).map(line)),
    hint(t('counter.meeting.note')),
  ];
}

export function view(data) {
  const local = draft.meeting ? Date.parse(`${draft.meeting}Z`) / 1000 : 0;
  const line = ({ title, starts, ends }) => [title, date(starts, 'hour'), date(ends, 'hour')];
  const heads = [t('governance.subject'), t('counter.meeting.opens'), t('governance.closes')];
  const agenda = t('counter.meeting.agenda');
  return h(
    'div.stack',
    panel(
      t('counter.meeting.plan'),
      null,
      input({ name: 'meeting', label: t('counter.meeting.ends'), type: 'datetime-local' }),
      local > 0 && filingTimes(data, local),
    ),
    panel(agenda, null, data.open.length ? table(agenda, heads, data.open.map(line)) : hint(t('nothingOpen'))),
  );
}
