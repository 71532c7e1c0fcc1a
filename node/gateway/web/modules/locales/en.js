// The English texts that the screens of modules share. Those of each module come with its description.
export const TEXTS = {
  'module.canDo': 'Available actions',
  'module.follows': 'If you confirm:',
  'module.hasMoved': 'This service works only through the gateway that served this page. Reload the page later.',
  'module.isOff': 'This service is not enabled in your co-op.',
  'module.mandate': 'Your mandate {n}: up to {each} per payment; {left} may still be collected.',
  'module.more': 'Show older',
  'module.next': 'What happens next',
  'module.nothing': 'Nothing yet.',
  'module.nothingToDo': 'No actions are available.',
  'module.revoke': 'Cancel mandate {n}',
  'module.revoked': 'Cancelled mandate {n}.',
  'module.yours': 'Your participation',
  // The marks that end a clause without a space after them.
  'module.clauseEnds': '',
};
