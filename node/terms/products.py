"""The forms of shares, savings products and loan products."""

from typing import Final

from node.terms.form import Form, Key
from node.terms.notation import (
    BP,
    DAYS,
    MONTHS,
    PPM,
    Choice,
    Count,
    Each,
    Money,
    Named,
    Percent,
    Period,
    Range,
    Span,
    Steps,
    Words,
    YesNo,
)
from protocol.contracts.lending.product_records import BY_COMMITTEE, BY_VOTE, INSIDERS_BY_VOTE
from protocol.contracts.savings import records as savings
from protocol.finance.allocation import Bucket, FutureRule
from protocol.finance.day_count import DayCount
from protocol.finance.schedule import Method, PeriodUnit

CURRENCY: Final = Key("currency", ("asset",), Named("symbols"), "of all amounts")
SHARES: Final = Form(
    "shares",
    "shares.create_class",
    (
        Key("name", ("name",), Words(True), "as members read it"),
        CURRENCY,
        Key("price", ("par",), Money(), "of one share"),
        Key("membership", ("membership",), YesNo(), "one has to hold them to be a member"),
        Key("least", ("minimum",), Count(), "as long as one is a member"),
        Key("most", ("maximum",), Count(), "of one member"),
        Key("redeem_after", ("redeem_after_days",), Span(DAYS), "from the newest purchase to giving back"),
        Key("yearly_cap", ("yearly_cap_bp",), Percent(BP), "of the capital that is given back in a year"),
        Key("solvency", ("solvency_bp",), Percent(BP), "net assets for deposits and capital, or it waits"),
        Key("dividend_cap", ("dividend_cap_ppm",), Percent(PPM), "a year, at most"),
    ),
    title="share class",
    set_by="shares.set_terms",
)

_DAY_COUNT: Final = Choice(
    {
        "30/360": DayCount.THIRTY_360,
        "30e/360": DayCount.THIRTY_E_360,
        "act/360": DayCount.ACT_360,
        "act/365": DayCount.ACT_365F,
        "act/364": DayCount.ACT_364,
        "act/act": DayCount.ACT_ACT,
    }
)

SAVINGS: Final = Form(
    "savings",
    "savings.create_product",
    (
        Key("name", ("name",), Words(True), "as members read it"),
        CURRENCY,
        Key(
            "kind",
            ("kind",),
            Choice(
                {
                    "book": savings.DEMAND,
                    "notice": savings.NOTICE,
                    "term": savings.TERM,
                    "monthly": savings.REGULAR,
                    "group": savings.GROUP,
                }
            ),
            "book: free at any time; notice; term; monthly: the same every month; group: of several members",
        ),
        Key(
            "rate",
            ("rates", "floors"),
            Steps(Money(), Percent(PPM)),
            "a year; can differ by balance",
        ),
        Key("day_count", ("day_count",), _DAY_COUNT, "how days make a year"),
        Key("minimum", ("minimum",), Money(), "stays in the account as long as it is open"),
        Key("notice", ("notice_days",), Span(DAYS), "from notice to withdrawal, of kind notice"),
        Key("term", ("term_days",), Span(DAYS), "for which money is bound, of kind term"),
        Key("break_loss", ("break_bp",), Percent(BP), "of the interest is lost when a term is broken"),
        Key("credited_every", ("posting_months",), Span(MONTHS), "interest is credited"),
        Key("tax", ("withholding_bp",), Percent(BP), "of the interest is kept back"),
        Key("reserve", ("reserve_bp",), Percent(BP), "of deposits must be liquid, or withdrawals wait"),
        Key("daily_free", ("daily_free",), Money(), "that a member may withdraw in a day all the same"),
        Key(
            "basis",
            ("basis",),
            Choice({"daily": savings.DAILY, "lowest": savings.MINIMUM, "average": savings.AVERAGE}),
            "which balance earns: that of each day, the lowest of the period, or its average",
        ),
        Key("monthly", ("monthly",), Money(), "to put aside every month, of kind monthly"),
    ),
    title="savings product",
    set_by="savings.set_rates",
)

_PERIODS: Final = {"day": PeriodUnit.DAYS, "week": PeriodUnit.WEEKS, "month": PeriodUnit.MONTHS}
_BUCKETS: Final = Choice(
    {
        f"{timing} {what}": bucket
        for (timing, what), bucket in zip(
            [(t, w) for t in ("late", "due", "early") for w in ("penalty", "fee", "interest", "principal")],
            Bucket,
            strict=True,
        )
    }
)
LOAN: Final = Form(
    "loan",
    "lending.create_product",
    (
        Key("name", ("name",), Words(True), "as members read it"),
        CURRENCY,
        Key("least", ("principal_min",), Money(), "smallest loan"),
        Key("most", ("principal_max",), Money(), "largest loan"),
        Key("instalments", ("rows_min", "rows_max"), Range(), "least and most"),
        Key("every", ("every", "period_unit"), Period(_PERIODS), "an instalment falls due"),
        Key("rate", ("rate_ppm",), Percent(PPM), "a year"),
        Key(
            "method",
            ("method",),
            Choice(
                {
                    "flat": Method.FLAT,
                    "equal instalment": Method.EQUAL_INSTALMENT,
                    "equal principal": Method.EQUAL_PRINCIPAL,
                    "at the end": Method.BULLET,
                    "interest first": Method.INTEREST_THEN_EQUAL,
                    "balloon": Method.BALLOON,
                    "by parts": Method.CUSTOM,
                }
            ),
            "how it is repaid",
        ),
        Key("day_count", ("day_count",), _DAY_COUNT, "how days make a year"),
        Key("rounded_to", ("instalment_unit",), Money(), "an instalment is a multiple of it"),
        Key("smooth", ("is_smooth",), YesNo(), "spread over all what the last instalment would differ by"),
        Key("balloon", ("balloon_bp",), Percent(BP), "left for the last one, of method balloon"),
        Key("parts", ("custom_bp",), Each(Percent(BP)), "of the principal, one by one, of method by parts"),
        Key("grace_principal", ("grace_principal",), Count(), "first instalments that repay no principal"),
        Key("grace_interest", ("grace_interest",), Count(), "first ones whose interest waits for the next"),
        Key("interest_free", ("interest_free",), Count(), "first ones in which no interest arises"),
        Key("daily_interest", ("is_daily",), YesNo(), "follows what is owed each day, not the schedule"),
        Key(
            "paid_early",
            ("early_rule",),
            Choice(
                {
                    "smaller instalments": FutureRule.REDUCE_INSTALMENT,
                    "fewer instalments": FutureRule.REDUCE_TERM,
                    "next instalments": FutureRule.NEXT,
                }
            ),
            "what money in advance brings",
        ),
        Key("order", ("order",), Each(_BUCKETS), "what a payment pays first"),
        Key("grace", ("grace_days",), Span(DAYS), "in which an instalment is not late yet"),
        Key("penalty", ("penalty_flat",), Money(), "for an instalment that is late"),
        Key("penalty_rate", ("penalty_ppm",), Percent(PPM), "a day, of the principal that is late"),
        Key("cap", ("cap_bp",), Percent(BP), "of the principal: most interest and penalties; 0 %: no cap"),
        Key("fee", ("fee_flat",), Money(), "when the loan is paid out"),
        Key("fee_rate", ("fee_bp",), Percent(BP), "of the principal, when the loan is paid out"),
        Key("fee_spread", ("spreads_fee",), YesNo(), "the fee is income with the instalments, not at once"),
        Key("member_for", ("months_min",), Span(MONTHS), "before one may borrow"),
        Key("shares", ("shares_min",), Money(), "share capital that is paid in"),
        Key("loans", ("loans_max",), Count(), "of one member at a time"),
        Key(
            "savings_multiple",
            ("savings_multiple_bp",),
            Percent(BP, True),
            "of own savings, for an automatic loan; 0 %: any",
        ),
        Key("income_part", ("dsr_bp",), Percent(BP), "of income that instalments may take; 0 %: not asked"),
        Key("equity_part", ("exposure_bp",), Percent(BP), "of the co-op's equity for one member; 0 %: any"),
        Key("reserve", ("reserve_bp",), Percent(BP), "of all savings that stay liquid"),
        Key("automatic", ("auto_max",), Money(), "most debt for which nobody is asked"),
        Key("committee", ("committee",), Words(), "office that decides the rest"),
        Key("approvals", ("approvals",), Count(), "of so many of them"),
        Key(
            "decided_by",
            ("decided_by",),
            Choice(
                {
                    "committee": BY_COMMITTEE,
                    "committee, insiders by vote": INSIDERS_BY_VOTE,
                    "vote": BY_VOTE,
                }
            ),
            "what is not automatic",
        ),
        Key("score", ("score_min",), Count(), "least score of an automatic loan; 0: not asked"),
        Key("by_score", ("by_score",), YesNo(), "the table of credit adds to the rate and limits the amount"),
        Key("guarantors", ("guarantors_max",), Count(), "at most"),
        Key("guarantors_least", ("guarantors_min",), Count(), "least of an automatic loan"),
        Key("covered", ("coverage_bp",), Percent(BP), "of an automatic loan, by guarantees and collateral"),
        Key("collateral", ("collateral",), Each(Named("collateral")), "paper, or an asset; none: any"),
        Key(
            "allowance",
            ("class_bp", "class_days"),
            Steps(Span(DAYS), Percent(BP)),
            "of the principal, set aside from so many days late on",
        ),
        Key("allowance_floor", ("floor_bp",), Percent(BP), "of all that is 31 to 365 days late, at least"),
        Key("no_income_after", ("suspend_days",), Span(DAYS), "late, interest is no income any more"),
        Key("enforced_after", ("enforce_days",), Span(DAYS), "late, security is used; 0 days: never"),
        Key("written_off_after", ("charge_off_days",), Span(DAYS), "late, the loan is a loss"),
        Key("forgive_penalty", ("waive_max",), Money(), "most that a loan officer forgives at once"),
        Key("forgive_interest", ("forgive_max",), Money(), "most that a loan officer forgives at once"),
        Key("loss_fund", ("fund",), Named("funds", ""), "of the treasury, bears losses first; empty: none"),
    ),
    title="loan product",
    closed_by="lending.close_product",
)
