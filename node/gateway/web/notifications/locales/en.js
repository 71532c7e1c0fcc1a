// The English texts of the setting for notifications.
export const TEXTS = {
  'notifications.note':
    'We can remind you of instalments and votes, and warn you if somebody tries to take over your account. Your address is never stored on the ledger.',
  'notifications.unavailable': 'This server does not send notifications at the moment.',
  'notifications.on': 'Turn on notifications',
  'notifications.change': 'Change',
  'notifications.show': 'Show my setting',
  'notifications.off': 'Turn off all notifications',
  'notifications.save': 'Save',
  'notifications.none': 'Notifications are off. You get no security warnings either.',
  'notifications.by': 'Send by',
  'notifications.by.mail': 'E-mail',
  'notifications.by.webhook': 'Text message',
  'notifications.address.mail': 'E-mail address',
  'notifications.address.webhook': 'Phone number',
  'notifications.bad.mail': 'Enter an e-mail address such as name@mail.example.',
  'notifications.bad.webhook': 'Enter a phone number such as +254 700 000000.',
  'notifications.detail': 'Content',
  'notifications.detail.brief': 'Without amounts',
  'notifications.detail.full': 'With amounts',
  'notifications.detailNote': 'Other people may be able to read your messages.',
  'notifications.consent.given': 'Notifications are on.',
  'notifications.consent.awaited':
    'Open the link in the e-mail that we sent you. Until then you get only security warnings.',
  'notifications.consent.withdrawn': 'You have unsubscribed, so you get only security warnings.',
  'notifications.refused': 'This address does not exist, so we send nothing. Check it, and save it again.',
  'notifications.fromCoop': 'This address comes from the co-op’s records.',
  'no.tooManyMails':
    'The address was not changed.\nYou have asked for too many confirmation mails within a day.\nOpen the link in the newest one, or try again tomorrow.',
  'no.notifier': 'The notification service has not confirmed this.\nIt is not responding.\nTry again in a few minutes.',
};
