"""Samples and letters as an auditor types them."""

import json
from pathlib import Path

from node.backoffice.audit import sampling
from node.backoffice.audit.confirmations import SECOND_LETTER_SECONDS
from node.devtools.localnet.demo_genesis import demo_address
from tests.protocol.calls import lending


def draw(village, what):
    village.coopd_json(f"audit seed {what} --as audit")
    village.advance(1)
    return village.coopd_json("audit sample --out sample.json --as audit")


def test_two_people_draw_the_same_sample_from_a_told_secret(village):
    for at, who in enumerate(("ada", "bo", "cy", "lin", "mei", "pia")):
        village.chain.borrow(who, 9_000 if who == "lin" else 600 + at, 3)
    assert "audit.not_reader" in village.coopd("audit seed loans 3 --as audit")[1]
    village.engage()
    assert "reader.outside" in village.coopd("audit seed loans 3 --day 2039-01-01 --as audit")[1]
    village.coopd_json("audit seed loans 3 --as audit")
    assert "sample.no_seed" in village.coopd("audit sample --out early.json --as audit")[1]
    village.chain.borrow("ada", 700, 3)
    first = village.coopd_json("audit sample --out first.json --as audit")
    block = village.trusted("chain_getHeader", block=first["height"] + 1)["id"]
    seed = sampling.compute_seed(bytes.fromhex(first["secret"][2:]), bytes.fromhex(block[2:]))
    assert [row["row"] for row in first["rows"]] == sampling.sample_by_number(seed, range(1, 7), 3)
    assert first["population"] == 6, "the state before the block"
    second = draw(village, "loans 3 --by amount")
    assert next(row["hits"] for row in second["rows"] if row["row"] == 4) >= 2
    assert second["seeds"] == [first["commitment"], second["commitment"]], "nobody draws until he likes it"
    village.engage(who="nils")
    village.chain.go_to("2040-02-10", 31)
    village.chain.do("lin", lending.pay_due(demo_address("lin"), 4, 1 << 40))
    again = village.coopd_json(f"audit sample --out again.json --secret {first['secret']} --as nils")
    assert again == {**first, "seeds": second["seeds"]} == json.loads(Path("again.json").read_text())
    assert "sample.no_seed" in village.coopd(f"audit sample --out no.json --secret {'1' * 64} --as nils")[1]
    assert "共登记 2 个密数" in village.coopd("--lang zh audit sample --out zh.json --as audit")[1]


def test_letters_answers_and_second_letters(village):
    for who in ("ada", "bo", "cy", "lin", "mei"):
        village.chain.borrow(who, 600, 3)
    village.ok("--as ada -y savings open 1 300")
    village.engage()
    draw(village, "loans 9")
    command = "audit confirmations sample.json --as audit"
    assert "letters.incomplete" in village.coopd(command)[1]
    written = village.coopd_json(f"{command} --contact '<b>Box 12'")
    ada, bo, *_ = codes = [one["code"] for one in written["letters"]]
    page = Path(written["file"]).read_text()
    assert all(f"coop audit dispute {code}" in page for code in codes) and "<b>" not in page
    assert all(sum_ in page.split("<section>")[1] for sum_ in ("1,000.00 CNY", "300.00 CNY", "600.00 CNY"))
    assert "letter.code" in village(f"--as ada -y audit confirm {bo}").text
    village.ok(f"--as ada -y audit confirm {ada}")
    height = village.chain.executor.head.height
    village.ok(f"--as bo -y audit dispute {bo}")
    (finding,) = village.json("--as eve audit findings")
    assert (finding["raisedBy"], village.chain.executor.head.height) == (village.address("bo"), height + 1)
    assert village.ask("eve", "audit_replied", engagement=1, member=1, letter=1) == "rpc.not_yours"
    assert "letters.incomplete" in village.coopd(f"{command} --agrees 40")[1]
    for _ in range(2):
        told = village.coopd_json(f"{command} --agrees 3 --differs 12")
    assert [one["answer"] for one in told["letters"]] == ["agrees", "differs", "agrees", "differs", "silent"]
    assert len(village.json("--as eve audit findings")) == 2 and told["written"] == 0
    village.advance(SECOND_LETTER_SECONDS)
    second = village.coopd_json(f"--lang zh {command} --contact 信箱")
    page = Path(second["file"]).read_text()
    assert second["written"] == 1 and "第二次" in page and codes[4] in page
    village.advance(SECOND_LETTER_SECONDS)
    assert village.coopd_json(command)["written"] == 0


def test_names_are_for_the_scope_of_names_alone(village):
    village.ok("--as audit -y memo publish")
    village.engage()
    assert "papers.no_names" in village("--as ren kyc share audit copy.bin").text
    village.engage("accounts,names")
    village.ok("--as ren kyc share audit copy.bin")
