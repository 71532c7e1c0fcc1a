// The English texts of secret ballots.
export const TEXTS = {
  'no.secret.badKey': 'Nothing was signed.\nA clerk’s key is invalid.\nTell the supervisors.',
  'no.secret.elsewhere':
    'Your ballot is not on this device.\nYou requested it on another device.\nSubmit it from there.',
  'no.secret.tooMany': 'Nothing was signed.\nA secret ballot can rank at most {n} candidates.\nChoose fewer.',
  'secret.again': 'Submit again (it counts only once)',
  'secret.counted': 'Your ballot was counted as you marked it.',
  'secret.effect': 'Request a secret ballot for “{title}”.',
  'secret.final': 'Your choice stays on this device and cannot be changed. The fact that you take part is public.',
  'secret.find': 'Check my ballot',
  'secret.handIn': 'Submit my ballot',
  'secret.handedIn': 'Your ballot has been submitted.',
  'secret.later':
    'Ballots are counted in batches, so the count may not include yours yet. Anyone with this device can find out how you voted.',
  'secret.noClerks': 'This is a secret vote, and it has no clerk yet.',
  'secret.notCounted':
    'Your ballot has not been counted yet. Ballots are cast in batches, in the final hour at the latest.',
  'secret.requested': 'Requested a secret ballot for “{title}”.',
  'secret.seen':
    'Your ballot is sent without your name, but the operator of this page could still record where it came from.',
  'secret.signed': 'You have not voted yet. Your ballot has been signed: submit it before {until}.',
  'secret.tooLate': 'Ballots are not issued in the last 24 hours.',
  'secret.twoSteps':
    'This vote is secret. Choose before {until}. Once the clerks have signed, submit your ballot from this device.',
  'secret.waits':
    'You have not voted yet. Clerks who have signed: {n} of {all}. Come back on this device before {until}.',
};
