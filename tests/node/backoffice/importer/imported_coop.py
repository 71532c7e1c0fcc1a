"""A co-op with one founder and imported records, in this process or on a real node.

The clock of this process and of its children is shifted to the day after the samples' cut-over, so both hold
on any date.
"""

import copy
import json
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from pathlib import Path

import pytest

from node.backoffice.founding.answers import Answers
from node.backoffice.founding.single_founder import prepare, write_folder
from node.backoffice.importer.build import make_book
from node.backoffice.importer.opening_balances import read_book
from node.backoffice.importer.parsing.reader import read_books
from node.backoffice.importer.ports import Registrar
from node.backoffice.importer.source_data import ImportOptions, SourceData
from node.backoffice.importer.submit import load_book, make_begin
from node.cli.operator.import_options import RegistrarOptions, open_chain, open_registrar
from node.cli.operator.target_node import TargetNode
from node.client.transactions import build_transaction, sign_transaction
from node.common.config import CONSENSUS_KEY, NODE_KEY, load
from node.common.errors import OperationError
from node.common.i18n.message import verbatim
from node.common.ipc.messages import Verdict
from node.store.bootstrap import found_store
from node.store.executor import Executor
from node.store.store import Store
from node.wallet.kyc_vault import Vault
from node.wallet.phrase import Language, new_phrase
from protocol.chain.receipt import decode_receipt
from protocol.chain.transaction import decode_signed
from protocol.contracts.policies import address_of_key
from protocol.crypto import SecretKey
from protocol.errors import Rejected
from protocol.transition import check_admission
from protocol.vm.view import MemoryState
from tests.cluster.real_cluster import coopd, own_port, run, wait_until
from tests.node.gateway.conftest import open_gateway
from tests.node.small_chain import SmallChain

SAMPLES = Path(__file__).with_name("samples")
SACCO = "02-sacco-workbook"
MORNING_AFTER = datetime.fromisoformat("2026-12-01T09:00+03:00")
FOUNDER = "wema"
SAVINGS_RATE = "4 %"


@contextmanager
def shifted_clock(moment=MORNING_AFTER) -> Iterator[None]:
    """Let the wall clock go on from a moment, here and in every Python process that is started meanwhile."""
    shift = int(moment.timestamp()) * 10**9 - time.clock_gettime_ns(time.CLOCK_REALTIME)
    paths = [str(Path(__file__).with_name("shifted_clock")), os.environ.get("PYTHONPATH", "")]
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SHIFTED_CLOCK_NS", str(shift))
        patch.setenv("PYTHONPATH", os.pathsep.join(filter(None, paths)))
        patch.setattr(time, "time_ns", lambda: time.clock_gettime_ns(time.CLOCK_REALTIME) + shift)
        patch.setattr(time, "time", lambda: time.time_ns() / 1e9)
        yield


def read_expected(sample=SACCO):
    return json.loads((SAMPLES / f"{sample}.expected.json").read_text())


def given_of(sample=SACCO) -> ImportOptions:
    given = read_expected(sample)["given"]
    products = given.get("products", {})
    return ImportOptions(
        date.fromisoformat(given["cut_over"]),
        given["asset"],
        given["decimals"],
        given["share_par"],
        tuple(products.get("savings", ())),
        tuple(products.get("loans", ())),
        tuple(given.get("funds", ())),
    )


def copy_sample(target: Path, sample=SACCO) -> Path:
    """Copy the files of a sample, with the answers that its result names."""
    shutil.copytree(SAMPLES / sample, target)
    write_answers(target, read_expected(sample).get("answers", {}))
    return target


def write_answers(folder: Path, answers) -> None:
    """Add answers to those of a folder, as a person would type them."""

    def toml(value):
        if isinstance(value, dict):
            return "{ " + ", ".join(f"{toml(name)} = {toml(one)}" for name, one in value.items()) + " }"
        return json.dumps(value, ensure_ascii=False)

    with (folder / "answers.toml").open("a") as file:
        file.writelines(f"{toml(name)} = {toml(said)}\n" for name, said in answers.items())


# --- in this process


class LocalChain(SmallChain):
    """A lone founder's chain in a real store behind a real gateway; each transaction is a block at once.

    It is a `node.backoffice.importer.ports.Chain`. `move_in` sets `book`.

    Args:
        terms: tables of founding.toml in the place of the usual ones; products are those of `given`.
    """

    def __init__(self, folder: Path, given: ImportOptions, **terms) -> None:
        keys = {NODE_KEY: SecretKey(b"n" * 32), CONSENSUS_KEY: SecretKey(b"c" * 32)}
        price = f"{given.share_par / 10**given.decimals:.{given.decimals}f}"
        answers = Answers(
            "Lakeside",
            "sacco",
            given.asset,
            given.decimals,
            "Africa/Nairobi",
            timedelta(hours=3),
            price,
            "lakeside-1",
        )
        products = {
            "savings": [
                {"like": "book", "name": name, "rate": SAVINGS_RATE} for name in given.savings_products
            ],
            "loans": [{"name": name, "approvals": 1} for name in given.loan_products],
            "funds": [{"like": "running", "name": name} for name in given.funds],
        }
        phrase = new_phrase(Language.ENGLISH)
        self.sitting = prepare(
            answers, FOUNDER, load(folder, environ={}), keys, phrase, trial=False, terms=products | terms
        )
        self.founding = folder / "founding"
        write_folder(self.founding, self.sitting, "")
        self.genesis = self.sitting.founding.genesis
        self.genesis_hash = self.genesis.compute_hash()
        found_store(folder / "store", self.genesis)
        self._by_key = {keys[CONSENSUS_KEY].public_key: keys[CONSENSUS_KEY]}
        own = self.sitting.own
        self.registrar = Registrar(address_of_key(own.public_key), own, Vault(folder / "papers", own))
        self._open(folder / "store")
        self.commit()

    def _open(self, path: Path) -> None:
        self._path, self.home, self.store = path, path.parent, Store.open(path)
        self.executor = Executor(self.store)
        self._opened = open_gateway(self)
        self.gateway = next(self._opened)
        self.gateway.daemon.submit = self._submit

    def fork(self, path: Path) -> "LocalChain":
        """Return a chain with the same past, which goes on by itself."""
        twin = copy.copy(self)
        twin._open(shutil.copytree(self._path, path))
        return twin

    def close(self) -> None:
        next(self._opened, None)

    def call(self, method, **params):
        answer = self.gateway.call(method, **params)
        if isinstance(answer, dict) and answer.keys() == {"code", "message", "data"}:
            data = answer["data"]
            raise OperationError(data["slug"], *map(verbatim, (answer["message"], data["why"], data["fix"])))
        return answer

    def read_clock(self) -> int:
        return self.executor.head.time_ms // 1_000

    def copy_state(self):
        with self.store.view() as view:
            return view.height, MemoryState(dict(view.items()))

    def do(self, *calls, key=None, gas=200_000):
        """Run calls as the founder, or with another key; returns the receipt."""
        key = key or self.sitting.own
        tx = build_transaction(self.genesis, address_of_key(key.public_key), calls, gas, self.read_clock())
        signed = sign_transaction(self.genesis, tx, key)
        self.gateway.daemon.commit(signed)
        return decode_receipt(self.store.receipt(signed.id)[2])

    def pass_days(self, days: int) -> None:
        """Let days pass one by one, with the jobs that are due."""
        for _ in range(days):
            self.commit_later(86_400)
            self.gateway.daemon.commit()

    def make(self, folder: Path, books: SourceData, **options):
        folder.mkdir(exist_ok=True)
        return make_book(folder, books, self, self.registrar, **{"founding": self.founding, **options})

    def begin(self, book) -> None:
        receipt = self.do(make_begin(self, book), key=self.sitting.board)
        assert receipt.is_ok, receipt

    def move_in(self, folder: Path, books: SourceData) -> None:
        """Make, begin and load the book of a folder."""
        self.folder, self.books, self.book = folder, books, self.make(folder, books)
        self.begin(self.book)
        load_book(self, self.book, self.registrar)

    async def _submit(self, raw: bytes) -> Verdict:
        signed = decode_signed(raw, self.genesis_hash)
        if self.store.receipt(signed.id) is None:
            try:
                with self.store.view() as state:
                    check_admission(state, self.executor.rules, self.read_clock(), signed)
            except Rejected as rejected:
                return Verdict(rejected.code)
            self.gateway.daemon.commit(signed)
        return Verdict(0)


@contextmanager
def local_chain(folder: Path, given: ImportOptions, *, days_after=1, **terms) -> Iterator[LocalChain]:
    """Found a co-op without members, on a morning after the cut-over."""
    morning = MORNING_AFTER + (given.cut_over + timedelta(days_after) - MORNING_AFTER.date())
    with shifted_clock(morning):
        chain = LocalChain(folder, given, **terms)
        try:
            yield chain
        finally:
            chain.close()


@contextmanager
def moved_chain(folder: Path, sample=SACCO) -> Iterator[LocalChain]:
    """Found a co-op in this process and load a sample, whose copy lies in `chain.folder`."""
    files, given = copy_sample(folder / "books", sample), given_of(sample)
    with local_chain(folder, given) as chain:
        chain.move_in(files, read_books(files, given).books)
        yield chain


# --- on a real node


@dataclass
class FoundedNode:
    """The data folder of a lone founder, and the folder of the old books."""

    home: Path
    folder: Path
    process: subprocess.Popen | None = None

    @property
    def wallet(self) -> Path:
        return self.home / "coop"

    @property
    def place(self) -> TargetNode:
        return TargetNode((load(self.home),), self.wallet)

    @property
    def url(self) -> str:
        return f"http://127.0.0.1:{load(self.home).gateway_port}"

    @property
    def chain(self):
        return open_chain(self.place)

    @property
    def registrar(self) -> Registrar:
        return open_registrar(self.place, RegistrarOptions())

    @property
    def book(self):
        return read_book(self.folder, self.place.genesis)

    def coopd(self, *words, check=True):
        return coopd(*map(str, words), "--yes", home=self.home, check=check)

    def coop(self, *words, check=True, typed=""):
        return run(
            "node.cli.coop", "--home", str(self.wallet), "--yes", *map(str, words), check=check, typed=typed
        )

    def start(self, *, waits=True) -> None:
        with (self.home / "run.log").open("ab") as log:
            command = [sys.executable, "-m", "node", "run", "--home", str(self.home)]
            self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        if waits:
            wait_until(self.is_ready, "the node is ready", 0.2)

    def stop(self, how=signal.SIGINT) -> None:
        if self.process is not None:
            self.process.send_signal(how)
            self.process.wait()
            self.process = None

    def is_ready(self) -> bool:
        assert self.process.poll() is None, (self.home / "run.log").read_text()
        try:
            return self.chain.call("node_getStatus")["ready"]
        except OperationError:
            return False


@contextmanager
def founded_node(folder: Path, *options: str, sample=SACCO) -> Iterator[FoundedNode]:
    """Found the co-op of a sample by `coopd found` and run its node; no books are in yet.

    Args:
        options: of `coopd found`; with --try the node's clock can be moved ahead.
    """
    node, base = FoundedNode(folder / "coopd", copy_sample(folder / "books", sample)), own_port()
    with shifted_clock():
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("COOPD_LISTEN_PORT", str(base + 1))
            patch.setenv("COOPD_GATEWAY_PORT", str(base + 51))
            currency = given_of(sample).asset
            answers = f"--name Lakeside --currency {currency} --zone Africa/Nairobi --who {FOUNDER} --plain"
            node.coopd("found", *answers.split(), *options)
        try:
            node.start()
            yield node
        finally:
            node.stop()


@contextmanager
def moved_node(folder: Path, *options: str) -> Iterator[FoundedNode]:
    """Do what a lone founder types, from `coopd found` to `coopd import load` of sample 02."""
    with founded_node(folder, *options) as node:
        for name in given_of().savings_products:
            node.coopd("import", "product", "savings", name, "--rate", SAVINGS_RATE)
        write_answers(node.folder, {f"member.card {FOUNDER}": "none"})
        node.coopd("import", "build", node.folder)
        node.coopd("import", "load", node.folder)
        yield node
