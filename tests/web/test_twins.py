"""The page's own arithmetic, run in the browser, against published vectors and against the node's."""

import hashlib
import json
import random
import re
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
import segno

from node.client.json_values import to_hex
from node.common.journal.memo_text import format_line
from node.wallet.activation import compute_check_number, derive_letter_key, format_code, generate_code
from node.wallet.activation_letter import render_weave
from protocol import codec, crypto
from protocol.addresses import format_address
from protocol.chain.restart import make_record, make_restart
from protocol.chain.validators import EngineKind
from protocol.merkle.proof import prove_item
from protocol.merkle.tree import StateTree
from tests.protocol import test_light as light
from tests.protocol.merkle import test_salts as salted
from tests.web.browser import Device
from tests.web.village import Village

pytestmark = pytest.mark.cluster

HALF_ORDER = 0x7FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF5D576E7357A4501DDFE92F46681B20A0
TRUST = {"genesis": to_hex(light.TRUST.genesis_hash), "record": to_hex(codec.encode(light.FIRST.to_value()))}


@pytest.fixture(scope="module")
def each(browser, tmp_path_factory):
    """Evaluate an expression for each `one` of some cases; `m` holds what the modules export."""
    village = Village(tmp_path_factory.mktemp("twins") / "ln", nodes=1)
    modules = "address codec curve dom i18n keys letter me money prove qr sha256 weave"
    try:
        with closing(Device(browser).open(village.page)) as device:
            device.go("explorer")  # The proofs are not in the first download.
            yield lambda script, cases: device.call(
                modules, f"(m, all) => all.map((one) => {script})", list(cases)
            )
    finally:
        village.net.stop()


def test_sha256(each):
    cases = [random.Random(size).randbytes(size) for size in range(300)]
    assert each("m.hex(m.sha256(m.unhex(one)))", map(to_hex, cases)) == [
        to_hex(crypto.sha256(one)) for one in cases
    ]


def test_the_page_replaces_the_same_direction_marks_as_the_commands(each):
    cases = [f"pay {chr(sign)}100" for sign in (*range(0x200B, 0x2028), *range(0x202A, 0x2070), 0x5D0)]
    shown = each("((p) => [p.textContent, p.title])(m.h('p', { title: one }, one))", cases)
    assert shown == [[format_line(one)] * 2 for one in cases]


def test_wycheproof(each):
    file = Path(__file__).parents[1] / "vectors/wycheproof/ecdsa_secp256k1_sha256_p1363_test.json"
    cases, wanted = [], []
    for group in json.loads(file.read_text())["testGroups"]:
        point = group["publicKey"]["uncompressed"]
        for case in group["tests"]:
            cases.append(
                [
                    f"0{2 + int(point, 16) % 2}{point[2:66]}",
                    hashlib.sha256(bytes.fromhex(case["msg"])).hexdigest(),
                    case["sig"],
                ]
            )
            wanted.append(case["result"] == "valid" and int(case["sig"][64:], 16) <= HALF_ORDER)
    assert each("m.verify(...one.map(m.unhex))", cases) == wanted and len(cases) == 252


def draw_value(chance, depth=0):
    """Return a canonical value, and how the page is told to build it."""
    size = chance.choice((0, 1, 15, 16, 31, 32, 255, 256))
    match chance.randrange(5 if depth < 2 else 4):
        case 0:
            number = chance.choice((1, -1)) * (1 << chance.randrange(63)) + chance.choice((-1, 0, 1))
            return number, {"number": str(number)}
        case 1:
            return (data := chance.randbytes(size)), {"bytes": data.hex()}
        case 2:
            return (chance.choice("aé种😀") * size,) * 2
        case 3:
            return (chance.choice((None, True, False)),) * 2
    pairs = [draw_value(chance, depth + 1) for _ in range(min(size, 16 >> 3 * depth))]
    return tuple(value for value, _ in pairs), [told for _, told in pairs]


def test_canonical_bytes(each):
    values, told = zip(*[draw_value(random.Random(seed)) for seed in range(4_000)], strict=True)
    build = """(function build(v) {
      if (Array.isArray(v)) return v.map(build);
      return v?.number ? BigInt(v.number) : v?.bytes === undefined ? v : m.unhex(v.bytes);
    })(one)"""
    assert each(f"m.hex(m.encode(m.decode(m.encode({build}))))", told) == [
        to_hex(codec.encode(one)) for one in values
    ]


def test_qr_codes(each, monkeypatch):
    # segno adds a byte of padding where the standard asks for none.
    monkeypatch.setattr(
        segno.encoder, "write_padding_bits", lambda bits, _, size: bits.extend([0] * (-size % 8))
    )
    texts = ["coop", "x" * 14, "x" * 213, "种子 é" * 9, *["a1-" * count for count in range(1, 71, 3)]]
    cases = [(text, mask) for text in texts for mask in range(8)]
    theirs = [
        segno.make_qr(text, "m", mode="byte", mask=mask, encoding="utf-8", boost_error=False)
        for text, mask in cases
    ]
    assert each("m.qr(...one).flat().map(Number).join('')", cases) == [
        "".join(map(str, b"".join(code.matrix))) for code in theirs
    ]


def test_letters(each):
    codes = [generate_code() for _ in range(39)]
    keys = [derive_letter_key("a-1", code) for code in codes]
    script = """{
      const { key, sign } = m.letterKey('a-1', m.readCode('a-1', one));
      return [m.checkNumber(m.hex(key)), m.hex(sign(m.sha256(key)))];
    }"""
    wanted = [
        [compute_check_number(key.public_key), to_hex(crypto.sign(key, crypto.sha256(key.public_key)))]
        for key in keys
    ]
    assert each(script, [format_code("a-1", code) for code in codes]) == wanted


def test_the_weave_is_that_of_the_letter(each):
    ((chain, drawn),) = each("[m.me.coop.genesisHash, m.weave(1).firstChild.innerHTML]", [0])
    printed = render_weave(bytes.fromhex(chain[2:]))
    colours = each(
        "getComputedStyle(document.body).getPropertyValue('--' + one)", re.findall(r'class="(w.)"', drawn)
    )
    assert colours == re.findall(r'fill="(.+?)"', printed)
    assert re.findall(r' (?:d|x|transform)=".+?"', drawn) == re.findall(r' (?:d|x|transform)=".+?"', printed)


def test_addresses(each):
    cases = [random.Random(seed).randbytes(20) for seed in range(50)]
    texts = [format_address(one, "tcoop") for one in cases]
    assert each("m.hex(m.parseAddress(m.findAddress(` ${one.toUpperCase()}/5`)))", texts) == list(
        map(to_hex, cases)
    )
    wrong = [texts[0][:at] + sign + texts[0][at + 1 :] for at in range(44) for sign in ("", "q", "b")]
    assert set(each("m.findAddress(one)", {*wrong, format_address(cases[0])} - {texts[0]})) == {None}


def test_amounts_as_people_type_them(each):
    cases = {
        2: {"25": "25.00", "25,5": "25.50", "1,200": "1,200.00", "1 200.05": "1,200.05", "１２。５": "12.50"}
        | {"92233720368547758.07": "92,233,720,368,547,758.07"}
        | dict.fromkeys(("", "-1", "1e3", "1.200", "1.200,50", "0,125", "1,2,3", "92233720368547758.08")),
        0: {"1,200": "1,200", "7": "7", "1.5": None},
        3: {"1,200": None, "1.2": "1.200"},
    }
    script = "{ m.currency().decimals = one[0]; const v = m.parseAmount(one[1]); return v && m.amount(v); }"
    for decimals, wanted in cases.items():
        assert each(script, [(decimals, text) for text in wanted]) == list(wanted.values())


def test_amounts_in_chinese_capitals(each):
    wanted = {
        120_000: "壹仟贰佰元整",
        5: "伍分",
        1_640_902: "壹万陆仟肆佰零玖元零贰分",
        600_714: "陆仟零柒元壹角肆分",
        140_950: "壹仟肆佰零玖元伍角整",
        10**10: "壹亿元整",
        10**10 + 100: "壹亿零壹元整",
    }
    spell = (
        "(m.me.lang = one[0], m.applyPreferences(), m.spellAmount(one[1], { symbol: one[2], decimals: 2 }))"
    )
    assert each(spell, [("zh", fen, "CNY") for fen in wanted]) == [f"人民币{one}" for one in wanted.values()]
    assert each(spell, [("zh", 5, "KES"), ("en", 5, "CNY")]) == [None, None]


def judge(each, script, cases):
    """Return for each case `holds`, the step that fails, or the hash that needs consent."""
    guarded = f"""{{
      const trust = {json.dumps(TRUST)};
      try {{ {script}; return 'holds'; }}
      catch (e) {{ if (e instanceof m.BadProof) return e.consent ?? e.message; throw e; }}
    }}"""
    return each(guarded, cases)


def flip_each_byte(text):
    data = bytes.fromhex(text[2:])
    return [to_hex(data[:at] + bytes([data[at] ^ 1]) + data[at + 1 :]) for at in range(len(data))]


def certified(header, signers=light.SIGNERS[:2]):
    return {
        "header": to_hex(header.encode()),
        "certificate": to_hex(light.make_certificate(light.FIRST, header, signers).encode()),
    }


def test_a_receipt_holds_and_no_byte_of_its_proof_can_change(each):
    def bundle(index):
        path = list(map(to_hex, prove_item(light.RECEIPTS, index).path))
        return {
            **certified(light.SEAL),
            "id": index,
            "receipt": {"raw": to_hex(light.RECEIPTS[index])},
            "proof": path,
        }

    script = "m.checkReceipt(m.checkHeader(trust, one), new Uint8Array(32).fill(one.id), one)"
    assert judge(each, script, map(bundle, range(5))) == ["holds"] * 5
    good = bundle(3)
    lies = [{name: raw} for name in ("header", "certificate") for raw in flip_each_byte(good[name])]
    lies.append(certified(light.SEAL, light.SIGNERS[:1]))
    assert set(judge(each, script, [good | lie for lie in lies])) == {"signatures"}
    lies = [{"receipt": {"raw": raw}} for raw in flip_each_byte(good["receipt"]["raw"])]
    lies += [{"proof": [raw, *good["proof"][1:]]} for raw in flip_each_byte(good["proof"][0])]
    assert set(judge(each, script, [good | lie for lie in (*lies, {"id": 2}, {"proof": []})])) == {"entry"}


def test_an_entry_of_the_state(each):
    tree = StateTree.build(8, [(bytes([number]), b"yes") for number in range(200)])

    def case(key, value):
        proof = tree.prove(key)
        return [
            to_hex(key),
            {
                "value": value and to_hex(value),
                "page": to_hex(proof.page),
                "siblings": list(map(to_hex, proof.siblings)),
            },
        ]

    key, good = case(b"\x07", b"yes")
    lies = [
        case(b"\x07", b"no"),
        case(b"\x07", None),
        case(b"\xff", b"yes"),
        [key, good | {"siblings": good["siblings"][::-1]}],
    ]
    script = f"m.checkState({{ stateRoot: m.unhex('{tree.root.hex()}') }}, ...one)"
    assert judge(each, script, [[key, good], case(b"\xff", None), *lies]) == ["holds"] * 2 + ["entry"] * 4


def test_a_salted_entry_of_the_state(each):
    def case(key, value, proof):
        siblings = list(map(to_hex, proof.siblings))
        return [
            to_hex(key),
            {"value": value and to_hex(value), "page": to_hex(proof.page), "siblings": siblings},
        ]

    true, lies = [], []
    for key in (salted.PRIVATE, salted.LISTED, salted.PLAIN):
        value = salted.ROWS[key]
        proof = salted.TREE.prove(key, value)
        true.append(case(key, value, proof))
        lies += [case(key, b"no", proof), case(key, None, proof), case(key + b"!", value, proof)]
    _, entry = salted.SALTING.to_entry(salted.LISTED, salted.ROWS[salted.LISTED])
    lies.append(case(salted.LISTED, entry, salted.TREE.prove(salted.LISTED, None)))
    script = f"m.checkState({{ stateRoot: m.unhex('{salted.TREE.root.hex()}') }}, ...one)"
    assert judge(each, script, true + lies) == ["holds"] * len(true) + ["entry"] * len(lies)


def test_a_seal_crosses_by_itself_and_a_restart_by_consent(each):
    plain = light.make_header(light.FIRST, light.FIRST)
    restart = make_record(plain, light.FIRST, EngineKind.RAFT, ("operator 0",))
    stranger = replace(restart, validators=light.SECOND.validators)
    cases = [
        (light.SEAL, light.SECOND, None, "holds"),
        (light.SEAL, replace(light.SECOND, validators=restart.validators), None, "epochs"),
        (plain, light.SECOND, None, "epochs"),
        (plain, restart, None, "restart"),
        (plain, restart, to_hex(restart.compute_hash()), "holds"),
        (plain, stranger, to_hex(stranger.compute_hash()), "epochs"),
    ]
    for header in (plain, light.SEAL):
        fresh = make_restart(header, EngineKind.RAFT, light.SECOND.validators, 51_400)
        other_skip = replace(fresh, decided_by=fresh.decided_by[:-1] + b"\0")
        cases += [
            (header, fresh, None, "restart"),
            (header, fresh, to_hex(restart.compute_hash()), "restart"),
            (header, fresh, to_hex(fresh.compute_hash()), "holds"),
            (header, other_skip, to_hex(other_skip.compute_hash()), "epochs"),
        ]
    seals = [
        [certified(header) | {"record": to_hex(codec.encode(record.to_value()))}, accepted]
        for header, record, accepted, _ in cases
    ]
    assert judge(each, "m.checkSeal(trust, ...one)", seals) == [wanted for *_, wanted in cases]
