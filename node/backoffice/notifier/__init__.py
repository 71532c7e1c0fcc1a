"""The notifier: a process beside a gateway that tells members by mail, SMS or webhook what is due.

Read `notifier.py`, then `database.py` (what it keeps), `templates.py`, `channels.py`, `sms.py`,
`addresses.py`, `outages.py` and `settings.py`. What is due is `node/backoffice/reminders/`; addresses come by
`node/wallet/subscription.py`.

*Source*: docs/staff/notifications.md.
"""
