"""A mock of Daraja on loopback, written from Safaricom's public documentation of its APIs.

It checks what the documentation says Daraja checks: the token, the credentials, the fields and the words in a
URL. It sends no callback by itself. They wait in `outbox`, for a test to deliver, repeat, delay or lose.
"""

import base64
import json
import re
import threading
import time
from collections import Counter
from contextlib import contextmanager
from datetime import datetime, timedelta, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import count
from typing import NamedTuple
from urllib.parse import urlsplit

import httpx

KENYA = timezone(timedelta(hours=3))
SHORT_CODE, INITIATOR = "600000", "api"
SECRETS = {
    "consumer_key": "key",
    "consumer_secret": "secret",
    "security_credential": "c2VjcmV0",
    "passkey": "pass",
}
PAGE_ROWS = 3
_B2C_FIELDS = {"OriginatorConversationID", "InitiatorName", "SecurityCredential", "CommandID", "Amount"}
_B2C_FIELDS |= {"PartyA", "PartyB", "Remarks", "QueueTimeOutURL", "ResultURL"}


class Plan(NamedTuple):
    """What becomes of a B2C request.

    Args:
        code: its result; 0 pays, and None leaves it unprocessed.
        answer: `accepts`, `breaks` the connection, or a status with an error code.
        callback: `result`, `timeout` or none.
    """

    code: int | None = 0
    answer: str | tuple[int, str] = "accepts"
    callback: str | None = "result"
    answers_status: bool = True


def _now(layout):
    return datetime.fromtimestamp(time.time(), KENYA).strftime(layout)


def _error(status, code):
    return status, {"requestId": "1-2-3", "errorCode": code, "errorMessage": "Refused for 254700000000"}


def _result(code, parameters=()):
    result = {"ResultType": 0, "ResultCode": code, "ResultDesc": "A text", "TransactionID": "XCA0000000"}
    listed = [{"Key": key, "Value": value} for key, value in dict(parameters).items()]
    return {"Result": result | ({"ResultParameters": {"ResultParameter": listed}} if listed else {})}


def paid_result(receipt, amount):
    values = {"TransactionAmount": amount, "TransactionReceipt": receipt}
    return _result(0, values | {"TransactionCompletedDateTime": _now("%d.%m.%Y %H:%M:%S")})


def call_back(url, body):
    """Post a callback; returns the answer, or None if nobody listens."""
    assert urlsplit(url).hostname == "127.0.0.1"
    try:
        return httpx.post(url, json=body, trust_env=False, verify=False, timeout=60)
    except httpx.TransportError:
        return None


class Daraja(ThreadingHTTPServer):
    """`paid` lists the phone and the amount of every pay-out that has left, and `requests` counts all."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.url, self.lock = f"http://127.0.0.1:{self.server_port}", threading.RLock()
        self.token, self.token_time, self.urls, self.is_pull_registered = None, 0, None, False
        self.payments, self.paid, self.prompts, self.outbox = [], [], [], []
        self.plans, self.conversations, self.requests = [], {}, Counter()
        self.receipts = (f"XCB{n:07}" for n in count(1))
        self.refuses_duplicates, self.before = True, lambda path: None
        self.credential, self.wrong_logins = SECRETS["security_credential"], 0
        self.refuse = lambda path, body: None
        """Returns the status and the code with which a request is turned away unprocessed."""
        self.empty_list = 200, {"ResponseCode": "1001"}
        self.on_paid = lambda receipt, request: None

    # --- what a test does

    def pay_in(self, receipt, amount, account, *, callbacks=1, is_real=True):
        """Let a customer pay; returns False if the validation URL has rejected the payment."""
        body = {
            "TransactionType": "Pay Bill", "TransID": receipt, "TransTime": _now("%Y%m%d%H%M%S"),
            "TransAmount": amount, "BusinessShortCode": SHORT_CODE, "BillRefNumber": account,
            "MSISDN": "2547 ***** 126", "FirstName": "WANJIKU",
        }  # fmt: skip
        if is_real:
            answer = call_back(self.urls["ValidationURL"], body)
            if answer is not None and answer.json()["ResultCode"] != "0":
                assert answer.json() == {"ResultCode": "C2B00012", "ResultDesc": "Rejected"}
                return False
            self.list_payment(receipt, amount, account)
        self.outbox += callbacks * [(self.urls["ConfirmationURL"], body)]
        return True

    def list_payment(self, receipt, amount, account, seconds_ago=0):
        moment = int(time.time()) - seconds_ago
        row = {
            "transactionId": receipt, "trxDate": datetime.fromtimestamp(moment, KENYA).isoformat(),
            "msisdn": 722000126, "sender": "MPESA", "transactiontype": "c2b-pay-bill-debit",
            "billreference": account, "amount": amount, "organizationname": "EXAMPLE SACCO",
        }  # fmt: skip
        self.payments.append((moment, row))

    def deliver(self):
        """Send the waiting callbacks once each. As with Daraja, one that finds nobody is lost."""
        waiting, self.outbox = self.outbox, []
        return [call_back(url, body) for url, body in waiting]

    # --- the APIs

    def answer(self, verb, path, authorization, body):
        self.requests[path] += 1
        self.before(path)
        if (verb, path) == ("GET", "/oauth/v1/generate?grant_type=client_credentials"):
            pair = f"{SECRETS['consumer_key']}:{SECRETS['consumer_secret']}"
            if authorization != "Basic " + base64.b64encode(pair.encode()).decode():
                return _error(400, "400.008.01")
            self.token, self.token_time = f"token{self.requests[path]}", time.time()
            return 200, {"access_token": self.token, "expires_in": "3599"}
        if verb != "POST" or path not in _ROUTES:
            return _error(404, "404.001.01")
        route, bad_token = _ROUTES[path]
        if authorization != f"Bearer {self.token}" or time.time() - self.token_time >= 3_600:
            return _error(int(bad_token[:3]), bad_token)
        urls = [value for key, value in body.items() if key.endswith("URL")]
        if any(re.search("m-?pesa|safaricom|exe|cmd|sql|query", url, re.IGNORECASE) for url in urls):
            return _error(400, "400.003.02")
        return _error(*refusal) if (refusal := self.refuse(path, body)) else route(self, body)

    def _is_initiator(self, name, body):
        is_right = (name, body["SecurityCredential"]) == (INITIATOR, self.credential)
        self.wrong_logins += not is_right
        return is_right

    def _register_pull(self, body):
        assert (body["ShortCode"], body["RequestType"]) == (SHORT_CODE, "Pull") and body["NominatedNumber"]
        status, self.is_pull_registered = "1001" if self.is_pull_registered else "1000", True
        return 200, {"ResponseStatus": status, "ShortCode": SHORT_CODE}

    def _register_urls(self, body):
        if self.urls is not None:
            return _error(500, "500.003.1001")
        assert (body["ShortCode"], body["ResponseType"]) == (SHORT_CODE, "Completed")
        self.urls = body
        return 200, {"ResponseCode": "0", "ResponseDescription": "Success"}

    def _pull(self, body):
        if body["ShortCode"] != SHORT_CODE or not self.is_pull_registered:
            return _error(400, "400.001")
        start, end = (
            datetime.fromisoformat(body[key] + "+03:00").timestamp() for key in ("StartDate", "EndDate")
        )
        rows = [row for moment, row in self.payments if max(start, time.time() - 48 * 3_600) <= moment <= end]
        page = rows[int(body["OffSetValue"]) :][:PAGE_ROWS]
        return (200, {"ResponseCode": "1000", "Response": [page]}) if page else self.empty_list

    def _prompt(self, body):
        password = base64.b64encode(f"{SHORT_CODE}{SECRETS['passkey']}{body['Timestamp']}".encode()).decode()
        if body["Password"] != password:
            return _error(500, "500.001.1001")
        if len(body["AccountReference"]) > 12 or not re.fullmatch("254[0-9]{9}", body["PhoneNumber"]):
            return _error(400, "400.002.02")
        self.prompts.append(body)
        return 200, {"CheckoutRequestID": "ws_CO_1", "ResponseCode": "0"}

    def _pay_out(self, body):
        name = body.get("OriginatorConversationID")
        if _B2C_FIELDS - set(body) or not (
            body["Amount"].isdigit() and re.fullmatch("254[0-9]{9}", body["PartyB"])
        ):
            return _error(400, "400.002.02")
        if name in self.conversations and self.refuses_duplicates:
            return _error(500, "500.002.1001")
        plan = self.plans.pop(0) if self.plans else Plan()
        if not self._is_initiator(body["InitiatorName"], body):
            plan = Plan(2001)
        amount, receipt = int(body["Amount"]), next(self.receipts) if plan.code == 0 else None
        self.conversations[name] = (plan, receipt, amount, _now("%Y%m%d%H%M%S"), body["PartyB"])
        if receipt:
            self.paid.append((body["PartyB"], amount))
            self.on_paid(receipt, body)
        if plan.callback == "result":
            self.outbox.append(
                (body["ResultURL"], paid_result(receipt, amount) if receipt else _result(plan.code))
            )
        elif plan.callback == "timeout":
            self.outbox.append((body["QueueTimeOutURL"], _result(1)))
        if plan.answer == "accepts":
            return 200, {"OriginatorConversationID": name, "ResponseCode": "0"}
        return None if plan.answer == "breaks" else _error(*plan.answer)

    def _find_status(self, body):
        assert (body["CommandID"], body["IdentifierType"]) == ("TransactionStatusQuery", "4")
        unknown = (Plan(None), None, 0, "", "")
        plan, receipt, amount, finalised, phone = self.conversations.get(
            body["OriginalConversationID"], unknown
        )
        values = {"TransactionStatus": "Completed" if receipt else "Declined", "ReceiptNo": receipt}
        values |= {"Amount": str(amount), "FinalisedTime": finalised}
        values |= {"CreditPartyName": f"{phone[:4]}*****{phone[-3:]} - A MEMBER"}
        if not self._is_initiator(body["Initiator"], body):
            self.outbox.append((body["ResultURL"], _result(2001)))
        elif plan.answers_status:
            self.outbox.append(
                (body["ResultURL"], _result(2032) if plan.code is None else _result(0, values))
            )
        return 200, {"ResponseCode": "0"}


B2C, STATUS, PULL = (
    "/mpesa/b2c/v3/paymentrequest",
    "/mpesa/transactionstatus/v1/query",
    "/pulltransactions/v1/query",
)
_ROUTES = {
    "/pulltransactions/v1/register": (Daraja._register_pull, "401.001"),
    "/mpesa/c2b/v2/registerurl": (Daraja._register_urls, "400.003.01"),
    "/mpesa/stkpush/v1/processrequest": (Daraja._prompt, "404.001.03"),
    PULL: (Daraja._pull, "401.001"),
    B2C: (Daraja._pay_out, "400.003.01"),
    STATUS: (Daraja._find_status, "400.003.01"),
}


class _Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers.get("Content-Length", 0))) or "{}")
        with self.server.lock:
            answer = self.server.answer(self.command, self.path, self.headers.get("Authorization"), body)
        if answer is not None:
            data = json.dumps(answer[1]).encode()
            self.send_response(answer[0])
            self.send_header("Content-Length", str(len(data)))
            self.end_headers()
            self.wfile.write(data)

    def do_GET(self):
        self.do_POST()

    def log_message(self, *_):
        pass


@contextmanager
def serve_daraja():
    with Daraja() as daraja:
        thread = threading.Thread(target=daraja.serve_forever, args=(0.01,))
        thread.start()
        try:
            yield daraja
        finally:
            daraja.shutdown()
            thread.join()
