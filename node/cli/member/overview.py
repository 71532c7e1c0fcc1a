"""`coop me`: a member's balances, instalments and open votes."""

from collections.abc import Iterator
from typing import Any, NamedTuple

from node.cli.member.member_session import say, session
from node.cli.member.outbox import Outbox
from node.cli.member.signers import is_signer, say_how_to_use
from node.cli.member.submit import Actor, ask_all, ask_all_at, open_actor
from node.exports.memo_text import show_line
from protocol.contracts.members.records import MemberStatus
from protocol.contracts.voting.records import ProposalState


class Matter(NamedTuple):
    """Something that waits for a member: its fields for programs, and its line."""

    fields: dict[str, Any]
    line: str


def me() -> None:
    """Show your address and all that you have, as it was at one height."""
    actor = open_actor()
    client, words = actor.client, actor.words
    height, balances = ask_all_at(client, "assets_balances", "asset", address=actor.account)
    member = client.call("members_byAccount", account=actor.account)["value"]
    matters = [*_list_unanswered(actor), *_list_recoveries(actor)]
    if member is not None:
        matters += [*_list_instalments(actor, member["member"]), *_list_votes(actor, member["member"])]
    shown = {"name": actor.name, "address": actor.account, "height": height, "balances": balances}

    def write() -> Iterator[str]:
        yield say("{name}   {address}   height {height:,}", "{name}   {address}   账页 {height:,}", **shown)
        for row in balances:
            posted, free = (words.show_amount(int(row[key]), row["asset"]) for key in ("posted", "available"))
            yield f"{posted:>20}" + ("" if posted == free else say("   free ", "   可用余额 ") + free)
        yield from (matter.line for matter in matters)
        yield from _say_next(actor, member, has_money=any(int(row["posted"]) for row in balances))

    session.terminal.show({**shown, "waiting": [m.fields for m in matters]}, lambda: "\n  ".join(write()))


def _list_unanswered(actor: Actor) -> Iterator[Matter]:
    for one in Outbox(session.home).load(actor.address):
        said = say("Signed, without a receipt yet: ", "已签名，还没有回执：")
        yield Matter({"kind": "transaction", "id": one.ref}, f"{said}coop tx resend {one.ref}")


def _list_recoveries(actor: Actor) -> Iterator[Matter]:
    if row := actor.client.call("recovery_recovery", account=actor.account)["value"]:
        said = say(
            "Another key takes over this account on {time}. If you did not ask for it: coop recover stop",
            "这个账户将于 {time} 改用新密钥。如果不是您本人的意思，请马上输入：coop recover stop",
            time=actor.words.show_time(row["readyAt"]),
        )
        yield Matter({"kind": "recovery", "time": row["readyAt"]}, said)


def _list_instalments(actor: Actor, member: int) -> Iterator[Matter]:
    """List of each running loan what is due now, or else its next instalment."""
    client, words = actor.client, actor.words
    for number in [row["loan"] for row in client.call("lending_loans", member=member)["value"]]:
        from node.exports.schedule_form import parse_rows, show_date

        loan = client.call("loan_get", loan=number)["loan"]
        rows = parse_rows(client.call("lending_rows", loan=number)["value"])
        row = next((row for row in rows if row.paid < row.principal + row.interest), None)
        if loan["status"] != "active" or row is None:
            continue
        minor = int(loan["due"]) or row.principal + row.interest - row.paid
        fields = {"kind": "instalment", "loan": number, "amount": str(minor), "day": show_date(row.due_day)}
        texts = ("Loan {loan}: next instalment {sum} on {day}", "{loan} 号贷款：下一期 {sum}，{day} 到期")
        if int(loan["due"]):
            texts = (
                "Loan {loan}: {sum} due since {day}: coop loan repay {loan} AMOUNT",
                "{loan} 号贷款：应还 {sum}，{day} 已到期：coop loan repay {loan} 金额",
            )
        yield Matter(fields, say(*texts, sum=words.show_amount(minor, loan["asset"]), **fields))


def _list_votes(actor: Actor, member: int) -> Iterator[Matter]:
    """List the votes in which the member can still take part, and the sealed ballots that he must open."""
    client, words = actor.client, actor.words
    for row in ask_all(client, "voting_byState", "proposal", 0, state=ProposalState.OPEN):
        number = row["proposal"]
        vote = client.call("gov_getVote", proposal=number, address=actor.account)
        proposal = client.call("gov_get", proposal=number)
        if vote["isSealed"]:
            kind, until = (
                "ballot",
                proposal["ends"] + proposal["policy"]["quiet"],
            )
            texts = (
                'Open your sealed ballot on "{title}" from {ends} to {until}: coop vote open {number}',
                "“{title}”的密封票须在 {ends} 至 {until} 拆封：coop vote open {number}",
            )
        elif (
            vote["choice"] is None
            and not vote["hasPaper"]
            and proposal["starts"] <= words.now
            and client.call("voting_mayVote", proposal=number, member=member)["value"]
        ):
            kind, until = "vote", proposal["ends"]
            texts = (
                'Vote on "{title}" until {until}: coop vote show {number}',
                "“{title}”等您投票，{until} 截止：coop vote show {number}",
            )
        else:
            continue
        if words.now < until:
            times = {"ends": words.show_time(proposal["ends"]), "until": words.show_time(until)}
            said = say(*texts, title=show_line(row["title"]), number=number, **times)
            yield Matter({"kind": kind, "proposal": number, "time": until}, said)


def _say_next(actor: Actor, member: dict[str, Any] | None, *, has_money: bool) -> Iterator[str]:
    """Say what somebody does next who is no member yet, or whose key is not the account's."""
    account = actor.client.call("auth_account", address=actor.account)["value"]
    if account is not None and not is_signer(actor.name, actor.address, account["policy"]):
        yield say("This key does not sign for this account.", "这把密钥不能为这个账户签名。")
    elif member is not None and member["status"] != MemberStatus.APPLICANT:
        return
    elif not has_money:
        yield say(
            "No money yet. Give cash to a cashier, who types:", "还没有钱。请把现金交给出纳，由出纳执行："
        )
        yield f"  coop cash in {actor.account} " + say("AMOUNT SLIP", "金额 单据号")
        if account is None:
            yield say_how_to_use()
    elif member is None:
        yield say("No member yet. To join: coop apply", "还不是社员。要入社请执行：coop apply")
    else:
        yield say("You have applied. Next: coop join", "已申请入社。下一步：coop join")
