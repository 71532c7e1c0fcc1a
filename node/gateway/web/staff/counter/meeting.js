// Planning a general meeting: when to file each type of proposal, so that voting ends on its evening.
import { draft, input } from '../../controls.js';
import { h } from '../../dom.js';
import { DAY, date, t } from '../../i18n.js';
import { me } from '../../me.js';
import { typeName } from '../../methods/book.js';
import { capital } from '../../methods/values.js';
import { hint, table } from '../../parts.js';
import { ask } from '../../rpc.js';
import { banner, panel } from '../parts.js';
import { listOpenProposals } from './agenda.js';

export async function load() {
  const rules = ask({ types: ['voting_policies'], calendar: ['voting_calendar'] });
  const [{ types, calendar }, open] = await Promise.all([rules, listOpenProposals()]);
  const policies = [];
  for (const { type } of types) {
    const { policy, secrecy } = await ask({
      policy: ['voting_policy', { type }],
      'secrecy?': ['voting_secrecy', { type }],
    });
    policies.push({ ...policy, secret: Boolean(secrecy) });
  }
  return { types: policies, calendar, open };
}

/** What else a type of proposal needs, before or after the meeting. */
const describeSteps = (policy) =>
  ['sponsors', 'secret', 'sealed', 'twoReadings']
    .filter((rule) => policy[rule])
    .map((rule) => t(`counter.meeting.${rule}`, { sponsors: policy.sponsors }))
    .join(' ');

/** @param {any} data @param {number} local the end of voting on the co-op's clocks, in seconds */
function filingTimes({ types, calendar }, local) {
  const day = Math.floor(local / DAY);
  const isRestDay = calendar.weekdays.includes((day + 3) % 7) || calendar.holidays.includes(day);
  const line = (policy) => {
    const time = local - me.coop.utcOffset - policy.discussion - policy.voting;
    const when = time < me.coop.time ? t('counter.meeting.tooLate') : date(time, 'hour');
    return [capital(typeName(policy.name)), when, describeSteps(policy)];
  };
  const heads = [t('governance.type'), t('counter.meeting.fileAt'), t('counter.meeting.steps')];
  return [
    isRestDay && banner('warn', t('counter.meeting.restDay')),
    table(heads[1], heads, types.map(line)),
    hint(t('counter.meeting.note')),
    types.some(({ quiet }) => quiet) && hint(t('counter.meeting.extension')),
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
