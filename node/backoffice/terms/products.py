"""The forms of shares, savings products and loan products."""

from typing import Final

from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import (
    DAYS,
    MONTHS,
    Choice,
    Count,
    DayOfMonth,
    Each,
    Money,
    Named,
    Percent,
    Period,
    Range,
    Span,
    Steps,
    Switch,
    Words,
    YesNo,
)
from node.common.i18n.message import _
from node.common.i18n.percent import BP, PPM
from protocol.contracts.lending.product_options import (
    DUE_DAY_MAX,
    FIRST_AFTER_DAYS,
    LAST_DAY,
    PAY_DAY,
    PAYOUT_DAY,
)
from protocol.contracts.lending.product_records import DecidedBy
from protocol.contracts.savings.records import Basis, ProductKind
from protocol.finance.allocation import Bucket, FutureRule
from protocol.finance.day_count import DayCount
from protocol.finance.schedule import Method, PeriodUnit

CURRENCY: Final = Key("currency", ("asset",), Named("symbols"), _("currency of all amounts"))
SHARES: Final = Form(
    "shares",
    "shares.create_class",
    (
        Key("name", ("name",), Words(True), _("name shown to members")),
        CURRENCY,
        Key("price", ("par",), Money(), _("price of one share")),
        Key(
            "membership",
            ("membership",),
            YesNo(),
            _("members must hold shares of this class"),
        ),
        Key(
            "least",
            ("minimum",),
            Count(),
            _("minimum number of shares that a member must keep"),
        ),
        Key(
            "most",
            ("maximum",),
            Count(),
            _("maximum number of shares per member"),
        ),
        Key(
            "redeem_after",
            ("redeem_after_days",),
            Span(DAYS),
            _("wait between the latest purchase and redemption"),
        ),
        Key(
            "yearly_cap",
            ("yearly_cap_bp",),
            Percent(BP),
            _("maximum part of the capital redeemed in a year"),
        ),
        Key(
            "solvency",
            ("solvency_bp",),
            Percent(BP),
            _("minimum net assets to deposits and capital; below it, redemptions wait"),
        ),
        Key(
            "dividend_cap",
            ("dividend_cap_ppm",),
            Percent(PPM),
            _("maximum annual dividend rate"),
        ),
    ),
    title=_("share class"),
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
        Key("name", ("name",), Words(True), _("name shown to members")),
        CURRENCY,
        Key(
            "kind",
            ("kind",),
            Choice(
                {
                    "book": ProductKind.ON_DEMAND,
                    "notice": ProductKind.WITH_NOTICE,
                    "term": ProductKind.FOR_A_TERM,
                    "monthly": ProductKind.REGULAR,
                    "group": ProductKind.OF_A_GROUP,
                    "deposits": ProductKind.DEPOSITS,
                }
            ),
            _(
                "book: instant access; notice; term; monthly: fixed monthly deposit; group: shared by "
                "several members; deposits: paid out only on exit"
            ),
        ),
        Key(
            "rate",
            ("rates", "floors"),
            Steps(Money(), Percent(PPM)),
            _("annual interest rate; can be tiered by balance"),
        ),
        Key("day_count", ("day_count",), _DAY_COUNT, _("day count convention")),
        Key(
            "minimum",
            ("minimum",),
            Money(),
            _("minimum balance while the account is open"),
        ),
        Key(
            "notice",
            ("notice_days",),
            Span(DAYS),
            _("notice period for withdrawals (kind notice) or for leaving (kind deposits)"),
        ),
        Key(
            "term",
            ("term_days",),
            Span(DAYS),
            _("length of the fixed term (kind term)"),
        ),
        Key(
            "break_loss",
            ("break_bp",),
            Percent(BP),
            _("part of the interest forfeited on early withdrawal"),
        ),
        Key(
            "credited_every",
            ("posting_months",),
            Span(MONTHS),
            _("how often interest is credited"),
        ),
        Key("tax", ("withholding_bp",), Percent(BP), _("withholding tax on interest")),
        Key(
            "reserve",
            ("reserve_bp",),
            Percent(BP),
            _("part of deposits kept liquid; below it, withdrawals queue"),
        ),
        Key(
            "daily_free",
            ("daily_free",),
            Money(),
            _("amount a member may withdraw per day despite the queue"),
        ),
        Key(
            "basis",
            ("basis",),
            Choice({"daily": Basis.DAILY, "lowest": Basis.MINIMUM, "average": Basis.AVERAGE}),
            _("balance that earns interest: daily, the lowest of the period, or its average"),
        ),
        Key(
            "monthly",
            ("monthly",),
            Money(),
            _("amount to deposit every month (kinds monthly and deposits)"),
        ),
    ),
    title=_("savings product"),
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
        Key("name", ("name",), Words(True), _("name shown to members")),
        CURRENCY,
        Key("least", ("principal_min",), Money(), _("smallest loan")),
        Key("most", ("principal_max",), Money(), _("largest loan")),
        Key(
            "instalments",
            ("rows_min", "rows_max"),
            Range(),
            _("minimum and maximum number of instalments"),
        ),
        Key(
            "every",
            ("every", "period_unit"),
            Period(_PERIODS),
            _("how often an instalment falls due"),
        ),
        Key("rate", ("rate_ppm",), Percent(PPM), _("annual interest rate")),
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
            _("repayment method"),
        ),
        Key("day_count", ("day_count",), _DAY_COUNT, _("day count convention")),
        Key(
            "rounded_to",
            ("instalment_unit",),
            Money(),
            _("instalments are rounded to a multiple of this"),
        ),
        Key(
            "smooth",
            ("is_smooth",),
            YesNo(),
            _("spread the last instalment's difference over all instalments"),
        ),
        Key(
            "balloon",
            ("balloon_bp",),
            Percent(BP),
            _("part of the principal left to the last instalment (method balloon)"),
        ),
        Key(
            "parts",
            ("custom_bp",),
            Each(Percent(BP)),
            _("part of the principal in each instalment (method by parts)"),
        ),
        Key(
            "grace_principal",
            ("grace_principal",),
            Count(),
            _("initial instalments that repay no principal"),
        ),
        Key(
            "grace_interest",
            ("grace_interest",),
            Count(),
            _("initial instalments whose interest is deferred"),
        ),
        Key(
            "interest_free",
            ("interest_free",),
            Count(),
            _("initial instalments that are free of interest"),
        ),
        Key(
            "daily_interest",
            ("is_daily",),
            YesNo(),
            _("interest follows the daily balance, not the schedule"),
        ),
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
            _("effect of an early repayment"),
        ),
        Key(
            "order",
            ("order",),
            Each(_BUCKETS),
            _("order in which a payment is allocated"),
        ),
        Key(
            "grace",
            ("grace_days",),
            Span(DAYS),
            _("grace period before an instalment is overdue"),
        ),
        Key(
            "penalty",
            ("penalty_flat",),
            Money(),
            _("flat penalty for each overdue instalment"),
        ),
        Key(
            "penalty_rate",
            ("penalty_ppm",),
            Percent(PPM),
            _("daily penalty rate on overdue principal"),
        ),
        Key(
            "cap",
            ("cap_bp",),
            Percent(BP),
            _("cap on interest and penalties, as part of the principal; 0 %: no cap"),
        ),
        Key("fee", ("fee_flat",), Money(), _("flat fee charged on disbursement")),
        Key(
            "fee_rate",
            ("fee_bp",),
            Percent(BP),
            _("fee on disbursement, as part of the principal"),
        ),
        Key(
            "fee_spread",
            ("spreads_fee",),
            YesNo(),
            _("the fee is recognised as income over the instalments"),
        ),
        Key(
            "member_for",
            ("months_min",),
            Span(MONTHS),
            _("length of membership required to borrow"),
        ),
        Key(
            "shares",
            ("shares_min",),
            Money(),
            _("paid-in share capital required to borrow"),
        ),
        Key(
            "loans",
            ("loans_max",),
            Count(),
            _("maximum number of loans per member at a time"),
        ),
        Key(
            "savings_multiple",
            ("savings_multiple_bp",),
            Percent(BP, True),
            _("maximum debt to own savings for automatic approval; 0 %: no limit"),
        ),
        Key(
            "income_part",
            ("dsr_bp",),
            Percent(BP),
            _("maximum part of income spent on instalments; 0 %: not checked"),
        ),
        Key(
            "equity_part",
            ("exposure_bp",),
            Percent(BP),
            _("maximum debt of one member to the co-op's equity; 0 %: no limit"),
        ),
        Key(
            "reserve",
            ("reserve_bp",),
            Percent(BP),
            _("part of all savings that must stay liquid"),
        ),
        Key(
            "automatic",
            ("auto_max",),
            Money(),
            _("maximum debt that is approved automatically"),
        ),
        Key(
            "committee",
            ("committee",),
            Words(),
            _("role that decides the other applications"),
        ),
        Key(
            "approvals",
            ("approvals",),
            Count(),
            _("number of committee approvals required"),
        ),
        Key(
            "decided_by",
            ("decided_by",),
            Choice(
                {
                    "committee": DecidedBy.COMMITTEE,
                    "committee, insiders by vote": DecidedBy.INSIDERS_BY_VOTE,
                    "vote": DecidedBy.VOTE,
                }
            ),
            _("who decides loans that are not approved automatically"),
        ),
        Key(
            "score",
            ("score_min",),
            Count(),
            _("minimum credit score for automatic approval; 0: not checked"),
        ),
        Key(
            "by_score",
            ("by_score",),
            YesNo(),
            _("the credit score table adds to the rate and limits the amount"),
        ),
        Key("guarantors", ("guarantors_max",), Count(), _("maximum number")),
        Key(
            "guarantors_least",
            ("guarantors_min",),
            Count(),
            _("minimum guarantors for automatic approval"),
        ),
        Key(
            "covered",
            ("coverage_bp",),
            Percent(BP),
            _("cover by guarantees and collateral needed for automatic approval"),
        ),
        Key(
            "collateral",
            ("collateral",),
            Each(Named("collateral")),
            _("accepted collateral: paper, or an asset; none: any"),
        ),
        Key(
            "allowance",
            ("class_bp", "class_days"),
            Steps(Span(DAYS), Percent(BP)),
            _("loss allowance as part of the principal, by days overdue"),
        ),
        Key(
            "allowance_floor",
            ("floor_bp",),
            Percent(BP),
            _("minimum allowance on loans 31 to 365 days overdue"),
        ),
        Key(
            "no_income_after",
            ("suspend_days",),
            Span(DAYS),
            _("time overdue after which interest is no longer income"),
        ),
        Key(
            "enforced_after",
            ("enforce_days",),
            Span(DAYS),
            _("time overdue after which security is enforced; 0 days: never"),
        ),
        Key(
            "written_off_after",
            ("charge_off_days",),
            Span(DAYS),
            _("time overdue after which the loan is charged off"),
        ),
        Key(
            "forgive_penalty",
            ("waive_max",),
            Money(),
            _("maximum that a loan officer may waive at a time"),
        ),
        Key(
            "forgive_interest",
            ("forgive_max",),
            Money(),
            _("maximum that a loan officer may waive at a time"),
        ),
        Key(
            "loss_fund",
            ("fund",),
            Named("funds", ""),
            _("treasury fund that bears losses first; empty: none"),
        ),
        Key(
            "due_day",
            ("due_day",),
            DayOfMonth(DUE_DAY_MAX, {"last": LAST_DAY, "pay day": PAY_DAY, "disbursement": PAYOUT_DAY}),
            _("day of the month on which instalments fall due: 1 to 28, last, pay day or disbursement"),
            off="disbursement",
        ),
        Key(
            "first_after",
            ("first_after_days",),
            Span(DAYS),
            _("with a fixed due day, minimum time from disbursement to the first instalment"),
            off=f"{FIRST_AFTER_DAYS} days",
        ),
        Key(
            "rest_days",
            ("skips_rest_days",),
            Switch("same", "next"),
            _("next: an instalment due on a day of rest is in time on the next working day; or same"),
            off="same",
        ),
        Key(
            "top_up_after",
            ("top_up_after_bp",),
            Percent(BP),
            _("part of a loan that must be repaid before a top-up replaces it; 100 %: no top-ups"),
            off="100 %",
        ),
        Key(
            "top_up_fee",
            ("top_up_fee_bp",),
            Percent(BP),
            _("fee for a top-up, as part of the payoff of the replaced loans"),
            off="0 %",
        ),
        Key(
            "multiple_of",
            ("multiple_of",),
            Each(Named("savings")),
            _("savings products that count for savings_multiple; none: all"),
            off=[],
        ),
        Key(
            "lock_savings",
            ("lock_savings",),
            YesNo(),
            _("the principal outstanding, divided by the multiple, stays locked in those savings"),
            off=False,
        ),
        Key(
            "set_off",
            ("set_off",),
            YesNo(),
            _("arrears are taken from the current account when the grace period ends"),
            off=True,
            extension=1,
        ),
    ),
    title=_("loan product"),
    closed_by="lending.close_product",
    extended_by=("lending.create_product_with_options", "lending.create_product_with_set_off"),
)
