"""The notifier: a process beside a gateway that tells members by mail or webhook what is due.

Read `notifier.py`, then `notice_book.py` (what it keeps), `notice_words.py`, `channels.py` and
`notify_settings.py`. What is due is `node/due/`; addresses come by `node/wallet/notice_request.py`.

*Source*: docs/year/notices.md.
"""
