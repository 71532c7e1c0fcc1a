"""The page behind a link in a mail, which confirms an address or unsubscribes it.

GET only shows a button, because mail scanners open every link. POST acts, and needs no cookie, script or
sign-in, so that a mail program can send it (RFC 8058).
"""

import asyncio
import time
from contextlib import suppress
from html import escape
from typing import Final, NamedTuple

from starlette.requests import Request
from starlette.responses import HTMLResponse, Response

from node.common.i18n.message import Message, _
from node.common.rpc_errors import RpcFailure
from node.gateway.notice_relay import Relay
from node.gateway.page_files import load_page
from node.gateway.pages import HEADERS, POLICY
from node.wallet.notice_links import LINK_PATH, Action, decode_link

ROUTE: Final = f"/{LINK_PATH}{{token}}"
CLICK_POLLS: Final = 40
POLL_SECONDS: Final = 0.2
_HEADERS: Final = {
    **HEADERS,
    "Content-Security-Policy": POLICY.replace("form-action 'none'", "form-action 'self'"),
    "Cache-Control": "no-store",
    "Vary": "Accept-Language",
}
_PAGE: Final = """<!doctype html>
<html lang="{language}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>{name}</title>
<link rel="icon" href="/page/{digest}/icon.svg">
<link rel="stylesheet" href="/page/{digest}/style.css">
</head>
<body><div class="entrance"><main><h1>{name}</h1><p>{text}</p>{form}</main></div></body>
</html>
"""


class _Words(NamedTuple):
    question: Message
    button: Message
    done: Message


_WORDS: Final = {
    Action.CONFIRM: _Words(
        _("Do you want reminders at this e-mail address?"),
        _("Confirm my address"),
        _("Your address is confirmed."),
    ),
    Action.UNSUBSCRIBE: _Words(
        _("Do you want to stop the reminders to this e-mail address?"),
        _("Unsubscribe"),
        _("You will get no more reminders. We will still warn you if your account is at risk."),
    ),
}
_INVALID: Final = _("This link is no longer valid. Manage your notifications under Settings in the web app.")
_QUEUED: Final = _("We have your request, and will carry it out shortly.")
_LATER: Final = _("This cannot be done at the moment. Try again later.")


async def answer_link(request: Request, relay: Relay, name: str, language: str) -> Response:
    """Show what a link does, or do it."""

    def show(status: int, text: Message, button: Message | None = None) -> Response:
        label = button and escape(button.render(language))
        page = _PAGE.format(
            language=language,
            digest=load_page().digest,
            name=escape(name),
            text=escape(text.render(language)),
            form=f'<form method="post"><button class="main">{label}</button></form>' if label else "",
        )
        return HTMLResponse(page, status, _HEADERS)

    token = request.path_params["token"]
    link = decode_link(token, relay.link_key)
    if link is None:
        return show(404, _INVALID) if relay.link_key else show(503, _LATER)
    words = _WORDS[link.action]
    if request.method != "POST":
        return show(200, words.question, words.button)
    with suppress(RpcFailure):
        relay.add_click(token)
        for __ in range(CLICK_POLLS):
            await asyncio.sleep(POLL_SECONDS)
            if token not in relay.clicks:
                return show(200, words.done) if relay.click_answers.get(token) else show(404, _INVALID)
        relay.check_notifier(time.time())  # Otherwise a restart of the gateway may come before the notifier.
        return show(202, _QUEUED)
    return show(503, _LATER)
