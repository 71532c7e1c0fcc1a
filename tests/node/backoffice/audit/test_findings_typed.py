"""Findings as they are typed: from raising to closing, with words that only those read who must."""

from node.backoffice.audit.finding_text import WORDS_BYTES_MAX
from node.devtools.localnet.demo_genesis import demo_address
from tests.protocol.calls import voting

FOUND = "Loan 7 has no signed contract \x1b[2J"


def test_a_finding_from_raising_to_closing(village, tmp_path):
    village.engage()
    for who in ("audit", "eve"):
        village.ok(f"--as {who} -y memo publish")
    raised = village.ok(f"--as audit -y audit raise '{FOUND}' --weight major --due +3d")
    assert "sol cannot read it yet" in raised and "coop audit share 1" in raised
    (village.home.path / "findings").rename(tmp_path / "elsewhere")  # each has a machine of their own
    assert village.json("--as eve audit show 1")["words"] == {"text": FOUND, "answer": None}
    assert "\x1b" not in village.ok("--as eve audit show 1")
    assert "not encrypted for you" in village.ok("--as sol audit show 1")
    for who in ("sol", "dan"):
        village.ok(f"--as {who} -y memo publish")
    village.ok("--as eve audit share 1")
    assert village.json("--as sol audit show 1")["words"]["text"] == FOUND
    assert village.json("--as dan audit show 1")["words"]["text"] is None, "the board sees it without words"
    assert village.json("--as ada audit findings") == []
    assert "audit.no_finding" in village("--as ada audit show 1").text
    village.advance(4 * 86_400)
    assert "OVERDUE" in village.ok("--as dan audit findings")
    village.ok("--as eve -y audit answer 1 'It is signed now'")
    assert "audit.not_reader" in village("--as eve -y audit close 1").text
    village.ok("--as audit -y audit reopen 1")
    village.ok("--lang zh --as eve -y audit answer 1 合同已补签")
    assert "答复：\n  合同已补签" in village.ok("--lang zh --as audit audit show 1")
    village.ok("--as audit -y audit close 1")
    assert village.json("--as eve audit findings")[0]["state"] == "closed"
    assert not [
        path for path in (tmp_path / "findings/1").iterdir() if b"signed contract" in path.read_bytes()
    ]


def test_a_member_raises_one_and_words_have_a_limit(village):
    for who in ("ada", "eve"):
        village.ok(f"--as {who} -y memo publish")
    for wrong in ("' '", "x" * (WORDS_BYTES_MAX + 1)):
        assert "finding.words" in village(f"--as ada -y audit raise {wrong}").text
    village.ok(f"--as ada -y audit raise {'x' * WORDS_BYTES_MAX}")
    found = village.json("--as eve audit show 1")
    assert (found["engagement"], len(found["words"]["text"])) == (0, WORDS_BYTES_MAX)

    def put(who, to, envelope="0x00", digest=found["text"]):
        params = {"address": village.address(who), "to": village.address(to), "digest": digest}
        return village.ask(who, "audit_putEnvelope", finding=1, envelope=envelope, **params)

    assert put("bo", "eve") == "audit.no_finding"
    assert put("ada", "bo") == put("ada", "eve", digest="0x" + "11" * 32) == "rpc.not_yours"
    assert put("ada", "eve", "0x" + "00" * (WORDS_BYTES_MAX + 66)) == "rpc.too_large"
    assert put("fay", "eve") is True
    (village.home.path / "findings").rename(village.home.path / "elsewhere")
    assert village.json("--as eve audit show 1")["words"] == found["words"], (
        "another's envelope hides nothing"
    )


def test_members_engage_and_accept_by_vote(village):
    village.ok("--as ada -y audit raise 'My slip is missing'")
    terms = "--scope books --from-day today --to-day today --until +90d"
    village.ok(f"--as ada -y audit engage audit {terms} --propose")
    village.ok("--as ada -y audit accept 1")
    village.advance(86_400 + 60)
    for who in ("ada", "bo", "cy", "dan", "eve", "fay"):
        village.chain.do(who, *[voting.vote(demo_address(who), proposal, 1) for proposal in (1, 2)])
    village.chain.go_to("2040-01-14", 3)
    assert [row["terms"]["scope"] for row in village.json("--as ada audit engagements")] == [1]
    assert village.json("--as ada audit findings")[0]["state"] == "accepted"


def test_members_can_propose_the_office_and_the_type_of_votes(village):
    office = village.ok("--as ada -y propose --new office --like supervisors --name overseers --dry-run")
    vote = village.ok("--as ada -y propose --new vote --like audit --name checks --dry-run")
    assert 'based on "supervisors"' in office and 'based on "audit"' in vote and "would succeed" in vote
