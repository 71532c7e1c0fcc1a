"""The bridge between two chains in memory: the worked example, epochs, and what freezes a peer."""

from dataclasses import replace

import pytest

from node.devtools.testkit.kit import CNY, Coop, Refused
from node.devtools.testkit.scenarios.bridge import HOUR, PEER, connect, deliver, prove, send, show, sign
from protocol.chain.restart import make_restart
from protocol.chain.validators import NO_HASH, EngineKind
from protocol.errors import Code
from protocol.modules.bridge import first as bridge
from protocol.modules.bridge.first import (
    PAYMENTS,
    PEERS,
    RECEIVED,
    SILENCE_SECONDS_MAX,
    WAIT_SECONDS_MAX,
    WAIT_SECONDS_MIN,
    Outcome,
    State,
)
from protocol.modules.bridge.words import Error
from protocol.plugin.v2 import SignedHeader
from protocol.restart_block import apply_restart
from protocol.vm.view import View
from tests.protocol.modules.examples import check_all, examples_of
from tests.protocol.modules.two_coops import METHODS, TwoCoops


@pytest.fixture
def coop():
    coop = Coop(bridge.MODULE)
    yield coop
    check_all(coop, bridge.MODULE)


def altered(shown, record, **fields):
    """Return a block with other fields in its header, which the validator has signed all the same."""
    header = replace(shown.header, **fields)
    return replace(shown, header=header, signed=sign(header, record))


def update(coop, shown):
    return coop.run(coop.officer, shown.update()).results[0]


def name_refusal(code):
    return Error(code).name.lower() if code in list(Error) else {Code.INSUFFICIENT_FUNDS: "funds"}[code]


@examples_of("bridge")
def test_worked_example(coop, given, expected):
    valley, shift = connect(coop, given["purse"], given["a_day"]), coop.time - given["opened"]
    people = {name: (coop, coop.member(name, money)) for name, money in given["free"].items()}
    events, results, sent, headers = given["events"], [], {}, {}
    # The valley's header of a time comes after what it has done in that second, and before its use.
    steps = [(one["time"], at, one) for at, one in enumerate(events)]
    for time in {one["header_time"] for one in events if "header_time" in one}:
        users = [at for at, one in enumerate(events) if one["time"] == time == one.get("header_time")]
        steps.append((time, min(users, default=len(events)) - 0.5, None))
    for time, _, one in sorted(steps, key=lambda step: step[:2]):
        coop.wait(until=time + shift)
        valley.wait(until=time + shift)
        try:
            match one:
                case None:
                    headers[time] = show(valley)
                case {"do": "send", "from": name, "to": to, "amount": amount, "until": until}:
                    (_, who), (_, taker) = people[name], people.setdefault(to, (valley, valley.stranger(to)))
                    results.append(coop.call(who, bridge.send, who, PEER, taker, amount, until + shift))
                    sent[results[-1]] = show(coop)
                case {"do": "deliver", "packet": packet}:
                    deliver(valley, packet, sent[packet])
                    results.append("paid")
                case {"packet": packet, "header_time": header_time}:
                    results.append(Outcome.words()[prove(coop, packet, headers[header_time])])
        except Refused as refused:
            results.append(name_refusal(refused.code))
    free = {name: chain.balance(who) for name, (chain, who) in people.items()}
    here, there = coop.record(PEERS, PEER), valley.record(PEERS, PEER)
    assert expected == {
        "results": results,
        "free": {name: money for name, money in free.items() if money or name in expected["free"]},
        "purse_there": there.purse,
        "owed_here": here.owed,
        "waiting_here": here.on_the_way,
    }
    check_all(valley, bridge.MODULE)


def test_drawn_programs_on_two_chains_pay_there_or_back_here():
    drawn = TwoCoops(seed=1)
    drawn.run(150)
    assert all(drawn.done[bridge.ID, method.id] > 0 for method in METHODS)
    assert all(
        {one.outcome for one in coop.records(PAYMENTS).values()} == {Outcome.DONE, Outcome.BACK}
        for coop in drawn.coops
    )


def test_a_payment_that_was_paid_cannot_come_back(coop):
    valley = connect(coop)
    packet = send(coop, valley.member("sister"), 30_000)
    before = show(valley)
    deliver(valley, packet, show(coop))
    coop.wait(days=1)
    valley.wait(days=1)
    with coop.refuses(Error.EARLY):
        prove(coop, packet, before)
    with coop.refuses(Error.PROOF):
        prove(coop, packet, replace(show(valley), paid={}))
    assert prove(coop, packet, show(valley)) == Outcome.DONE


def test_a_packet_for_one_co_op_is_not_paid_by_another(coop):
    packet, third = send(coop, connect(coop).officer, 1), Coop(bridge.MODULE, name="third-1")
    third.vote(bridge.connect, "kit", coop.rules.genesis_hash, coop.genesis.epoch.compute_hash(), CNY, 1)
    third.vote(bridge.fill, PEER, third.fund(1), 1)
    with third.refuses(Error.PROOF):
        deliver(third, packet, show(coop))


def test_a_packet_is_paid_in_its_own_currency_alone(coop):
    valley, euro = Coop(bridge.MODULE, name="valley-1"), coop.currency("EUR")
    coop.vote(
        bridge.connect, "valley", valley.rules.genesis_hash, valley.genesis.epoch.compute_hash(), euro, 10
    )
    valley.vote(bridge.connect, "kit", coop.rules.genesis_hash, coop.genesis.epoch.compute_hash(), CNY, 10)
    coop.give(coop.member("ana"), 1, euro)
    packet = send(coop, valley.officer, 1)
    with valley.refuses(Error.OTHER_ASSET):
        deliver(valley, packet, show(coop))


def test_only_a_header_of_the_peer_with_its_quorum_counts(coop):
    valley = connect(coop)
    shown, other = show(valley), show(valley)
    good = shown.signed
    for wrong in (
        show(coop).signed,
        other.signed,
        SignedHeader(good.header, other.signed.certificate, good.validators),
        SignedHeader(good.header, good.certificate[:-1] + bytes([good.certificate[-1] ^ 1]), good.validators),
        SignedHeader(b"", b"\xc1", b"\x90"),
    ):
        with coop.refuses(Error.HEADER):
            update(coop, replace(shown, signed=wrong))
    with coop.refuses(Error.HEADER):
        coop.call(coop.officer, bridge.show_restart, PEER, good, other.signed)
    assert update(coop, shown) and update(coop, shown)


def hand_over(valley):
    """Return the seal of the valley's first epoch, and the record of the second one."""
    first, shown = valley.genesis.epoch, show(valley)
    second = replace(first, number=1, first_height=valley.height + 1, previous_hash=first.compute_hash())
    return altered(shown, first, next_epoch_hash=second.compute_hash()), second


def test_a_seal_hands_the_trust_to_the_next_epoch(coop):
    valley = connect(coop)
    seal, second = hand_over(valley)
    with coop.refuses(Error.HEADER):
        update(coop, show(valley, second))
    assert update(coop, seal) and update(coop, show(valley, second)) and update(coop, seal)
    with coop.refuses(Error.HEADER):
        update(coop, show(valley))


def test_validators_who_sign_on_above_their_seal_freeze_the_peer(coop):
    valley = connect(coop)
    seal, _ = hand_over(valley)
    assert (update(coop, show(valley)), update(coop, seal)) == (True, False)


def test_two_headers_for_one_height_freeze_the_peer_and_a_vote_voids_both(coop):
    valley = connect(coop)
    packet = send(coop, valley.officer, 1)
    valley.wait(days=1)
    shown = show(valley)
    assert update(coop, shown)
    assert not update(coop, altered(shown, valley.genesis.epoch, state_root=NO_HASH))
    with coop.refuses(Error.FROZEN):
        prove(coop, packet, shown)
    with coop.refuses(Error.EARLY):
        coop.vote(bridge.decide, packet, False)
    coop.vote(bridge.trust, PEER, NO_HASH, 1)
    proof = shown.prove(RECEIVED.table.key(coop.rules.genesis_hash, packet))
    with coop.refuses(Error.NO_HEADER):
        coop.call(coop.officer, bridge.prove, packet, None, shown.header.height, proof)


def test_thirty_days_without_a_new_header_freeze_the_peer(coop):
    valley = connect(coop)
    coop.wait(seconds=SILENCE_SECONDS_MAX)
    update(coop, show(valley))  # It is as old as the connection.
    packet = send(coop, valley.officer, 7)
    coop.wait(seconds=1)
    assert coop.ask(bridge.query_peer, PEER).record.state == State.FROZEN
    coop.wait(seconds=HOUR)
    assert (coop.vote(bridge.decide, packet, True), coop.record(PEERS, PEER).owed) == (Outcome.DONE, 7)


def test_a_payment_has_an_hour_to_a_week(coop):
    taker = connect(coop).officer
    assert [send(coop, taker, 1, seconds) for seconds in (WAIT_SECONDS_MIN, WAIT_SECONDS_MAX)] == [1, 2]
    for seconds in (WAIT_SECONDS_MIN - 1, WAIT_SECONDS_MAX + 1):
        with coop.refuses(Error.UNTIL):
            send(coop, taker, 1, seconds)


def test_a_refund_neither_needs_room_in_the_limit_nor_makes_any(coop):
    valley = connect(coop)
    packet = send(coop, valley.officer, 50_000)
    valley.wait(seconds=HOUR)
    assert prove(coop, packet, show(valley)) == Outcome.BACK
    assert coop.ask(bridge.query_peer, PEER).room == 0


def test_after_a_restart_no_payment_is_closed_by_the_delivery_of_a_lost_one():
    """The lost blocks sent 300.00 to Ana's sister. Then Ana sends 200.00 to her brother."""
    lost, restored = Coop(bridge.MODULE), Coop(bridge.MODULE)
    valley, _ = connect(lost, purse=1_000_00), connect(restored)
    sister, brother = valley.members("sister", "brother")
    deliver(valley, send(lost, sister, 300_00), show(lost))

    last, first = show(restored), restored.genesis.epoch
    record = make_restart(last.header, EngineKind.RAFT, first.validators, 1_000)
    view = View(restored.state)
    apply_restart(view, 1_000)
    restored._write(view.collect_writes())
    packet = send(restored, brother, 200_00)
    with restored.refuses(Error.EARLY):
        prove(restored, packet, show(valley))

    # Anybody could have written this restart, so the valley follows it only after its members' vote.
    later = show(restored, record)
    with valley.refuses(Error.HEADER):
        valley.call(valley.officer, bridge.show_restart, PEER, last.signed, later.signed)
    with valley.refuses(Error.HEADER):
        deliver(valley, packet, later)
    valley.vote(bridge.trust, PEER, record.compute_hash(), 5_000_00)
    deliver(valley, packet, later)
    assert prove(restored, packet, show(valley)) == Outcome.DONE
    assert (restored.gained(restored.member("ana")), valley.gained(brother)) == (-200_00, 200_00)
    check_all(restored, bridge.MODULE)
