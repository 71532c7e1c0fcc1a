export const TEXTS = {
  'staff.menu.keys': 'My keys',
  'keys.account': 'Account …{end}',
  'keys.signer': '{who}, key {code}',
  'keys.member': 'Your member number, if you have one',
  'keys.spareOrProgram': 'Spare code or command-line key',
  'keys.inUse': 'You are signed in with this key.',
  'keys.keep': 'Keep',
  'keys.confirmed': 'These keys are confirmed for your office. They keep working until a change has been approved.',
  'keys.compare': 'Write this code down, and tell it to your approvers in person or by phone.',
  'keys.noSpare': 'You have no spare key. If this device is lost, replacing it takes seven days.',
  'keys.bySpare':
    'You are signed in with your spare code. Create a key on this computer, which also replaces the code.',
  'keys.notEncrypted':
    'This browser key has no passphrase, so anybody at this device can sign as you. Replace it with a new key.',
  'keys.renew': 'New key on this computer',
  'keys.add': 'Add another device',
  'keys.add.note':
    'On the new device, open the back office at this same address, choose “Link this computer” and enter your member number.',
  'keys.add.code': 'Verification code on the new device',
  'keys.add.wrong': 'Enter the six digits.',
  'keys.add.link': 'Link for staff without a member number',
  'keys.unconfirmed':
    'You cannot act in your office, because your keys are not confirmed. Your own money and vote are not affected. If you did not change your keys, tell a supervisor at once.',
  'keys.goBack': 'Go back to the confirmed keys',
  'keys.goBack.note': 'If you still have one of your confirmed keys, going back to them restores your office at once.',
  'keys.goBack.program':
    'Your confirmed key is a command-line key. You can go back to it on the computer that has it.',
  'keys.askBoard': 'To keep the present keys, give a director this code and ask the board to confirm them.',
  'keys.colleagues': 'Officers with unconfirmed keys',
  'keys.colleagues.warning': 'Suspended from duty, because nobody has confirmed their keys: {who}.',
  'keys.confirm': 'Confirm these keys',
  'keys.confirm.note':
    'Ask the officer in person whether they made this change, and whether their own device shows this code.',
  'keys.passphrase': 'Passphrase',
  'keys.passphrase.note':
    'The key is encrypted under a passphrase that only you know. Do not let the browser save it.',
  'keys.passphrase.new': 'New passphrase',
  'keys.passphrase.short': 'Use at least {n} characters, such as four unrelated words.',
  'keys.passphrase.repeat': 'Repeat the passphrase',
  'keys.passphrase.differs': 'The two passphrases differ.',
  'keys.unlock': 'Unlock',
  'keys.unlock.title': 'Sign as {who}',
  'keys.spare': 'Spare code',
  'keys.spare.use': 'Use my spare code',
  'keys.spare.new': 'New spare code',
  'keys.spare.note':
    'Write this code on paper and keep it at home. Whoever has it can sign as you. Keep any earlier code until this one has been approved.',
  'keys.spare.written': 'I have written it down',
  'keys.spare.typeBack': 'Type the code from your paper.',
  'keys.spare.wrong': 'This is not the code. Check each character.',
  'no.passphrase':
    'This passphrase does not open the key.\nNothing was signed.\nTry again. If you have forgotten it, sign in with your spare code.',
  'no.offer':
    'No device with this verification code is waiting.\nBoth devices must use the same address of the back office.\nCheck the digits, or link the new device again.',
  'no.officer':
    'No officer has this member number.\nThe back office is for those who hold an office.\nCheck the number, or enter your account address.',
  'no.spare':
    'This spare code does not sign for that officer.\nIt has been replaced, or has not been approved yet.\nCheck the member number. Without any key, ask the board to recover your account.',
  'no.notInForce':
    'This key does not sign for your account.\nIt has not been approved yet, or it has been replaced.\nUse another key or your spare code. If you asked for no change, tell a supervisor at once.',
  'no.othersTransaction':
    'A colleague’s last transaction is still unconfirmed on this computer.\nOnly its sender can look it up.\nAsk them to sign in first, or use another computer.',
};
