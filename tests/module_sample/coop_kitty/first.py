"""Kitty, version 1: members put money into a kitty, and it is handed to the one whom it is for."""

from typing import Annotated  # noqa: I001

from coop_kitty.words import WORDS, Error, Why
from protocol.plugin.v2 import (
    MEMBERS, Address, After, AssetId, ContractId, Ctx, Money, Number, Object, Owner, Page, Purse, QueryCtx,
    Record, Signed, Table, Title, method, module, query, uint_key,
)  # fmt: skip

ID = ContractId(1_900)
KittyId = Annotated[int, Number("kitty")]
Gift = Annotated[int, Money(of="kitty", low=1)]


class Kitty(Record):
    kitty: KittyId
    title: Title
    payee: Address
    asset: AssetId
    held: Annotated[int, Money(of="asset")] = 0


KITTIES = Table(ID, 1, "kitty", (uint_key("kitty", 32),), Kitty, purses=(Purse(),))


@method(ID, 1, Signed(), gas=100)
def start(ctx: Ctx, title: Title, payee: Address, asset: AssetId) -> KittyId:
    return ctx.add(KITTIES, Kitty(ctx.count(KITTIES) + 1, title, payee, asset))


@method(ID, 2, Owner("member"), gas=100)
def give(ctx: Ctx, member: Address, kitty: KittyId, amount: Gift) -> Gift:
    known = ctx.need(KITTIES, Error.NO_KITTY, kitty)
    ctx.collect(member, known.asset, amount, kitty, Why.GIFT)
    return ctx.change(KITTIES, kitty, held=known.held + amount).held


@method(ID, 3, Signed(), gas=100, pause=0)
def hand_over(ctx: Ctx, kitty: KittyId) -> bool:
    known = ctx.need(KITTIES, Error.NO_KITTY, kitty)
    ctx.pay(known.payee, known.asset, known.held, kitty, Why.GIFT)
    ctx.change(KITTIES, kitty, held=0)
    return known.held > 0


@query(ID, reads=MEMBERS)
def query_kitty(ctx: QueryCtx, kitty: KittyId) -> Kitty | None:
    return ctx.get(KITTIES, kitty)


@query(ID, reads=MEMBERS, pages=50)
def query_kitties(ctx: QueryCtx, after: After[KittyId]) -> Page[Kitty]:
    return tuple([known for _, known in ctx.list(KITTIES, after=after)])


MODULE = module(
    ID, "kitty", 1, WORDS, tables=(KITTIES,), methods=(start, give, hand_over), errors=Error, movements=Why,
    queries=(query_kitty, query_kitties), objects=(Object("kitty", query_kitty, query_kitties, state=""),),
)  # fmt: skip
