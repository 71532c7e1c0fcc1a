// Whose approval an item will need, as its maker is told before signing.
import { hex } from '../../codec.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { me } from '../../me.js';
import { encodeProgram } from '../../methods/programs.js';
import { ask, call } from '../../rpc.js';
import { banner } from '../parts.js';
import { loadPeople, personText } from '../people.js';

/** @param {import('../../calls.js').Call} filing asks for a payment, a journal entry or an approval */
export async function loadNeeds(filing) {
  const program = hex(encodeProgram([filing], await call('registry_versions')));
  const { preview } = await ask({ 'preview?': ['staff_previewApproval', { officer: me.address, program }] });
  await loadPeople(preview?.needs?.eligible ?? []);
  return preview?.needs;
}

export const membersBanner = () => banner('warn', t('approvals.forMembers'), t('approvals.forMembers.note'));

export function describeNeeds({ missing, eligible, waitDays, needsElected = false, isForMembers = false }) {
  if (isForMembers) return membersBanner();
  const who = eligible.map(personText).join(t('staff.comma'));
  const sentences = [
    missing > 0 && t(missing > eligible.length ? 'actions.tooFew' : 'actions.needs', { n: missing, who }),
    needsElected && t('approvals.needsElected'),
    waitDays > 0 && t('actions.waits', { n: waitDays }),
  ];
  return h('p', sentences.filter(Boolean).join(t('form.space')));
}
