// The English texts of internal control.
export const TEXTS = {
  'oversight.reject': 'You reject request {request}, so it will not be carried out.',
  'filing.comma': ', ',
  'filing.done': 'Filed for approval; nothing is paid or changed yet. {what}',
  'filing.effect': 'You cannot do this alone, so it is filed for approval. {what}',
  'filing.file': 'File for approval',
  'filing.needs': 'It needs the approval of one of: {who}.|It needs the approval of {n} of: {who}.',
  'filing.waits': 'Once approved, it waits one day.|Once approved, it waits {n} days.',
  'oversight.alive': 'I am alive',
  'oversight.forMembers': 'Members can see here what each officer can do alone.',
  'oversight.holders': 'The number after an office is how many people hold it.',
  'oversight.notices': 'Needs your attention',
  'oversight.remedy': 'Remedy: {remedy}',
  'oversight.waived': 'Waived controls',
};
