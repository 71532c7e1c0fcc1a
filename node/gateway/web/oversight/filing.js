// Offer to file calls that an officer cannot pass alone, and say whose approval they need.
import { act, trial } from '../act.js';
import { decodeBody, encodeBody, sentence } from '../calls.js';
import { h } from '../dom.js';
import { addTexts, t, who } from '../i18n.js';
import { encodeProgram } from '../methods/programs.js';
import { ask } from '../rpc.js';
import * as TABLES from './locales/*.js';

addTexts(TABLES);

function describeNeeds({ missing, eligible, waitDays }, officers) {
  const name = (address) => who(address, officers?.items.find((one) => one.address === address)?.member);
  return [
    missing > 0 && h('p.notice', t('filing.needs', { n: missing, who: eligible.map(name).join(t('filing.comma')) })),
    waitDays > 0 && h('p', t('filing.waits', { n: waitDays })),
  ];
}

export async function offerFiling(calls, { names, say = sentence, done }) {
  const body = encodeBody({ calls, until: 0, gas: 0 });
  const { versions, officers } = await ask({
    versions: ['registry_versions'],
    'officers?': ['approvals_listOfficers'],
  });
  const request = [['controls.request', { program: encodeProgram(calls, versions), asFoundingBoard: false }]];
  const { receipt } = await trial(request);
  const pending = receipt.events.find(({ contract, event }) => contract === 'controls' && event === 'pending');
  const what = decodeBody(body)
    .calls.map((one) => say(one, { names }))
    .join(' ');
  return act(request, {
    say: (_, { isDone }) => t(isDone ? 'filing.done' : 'filing.effect', { what }),
    more: () => pending && describeNeeds(pending.fields, officers),
    label: t('filing.file'),
    done,
  });
}
