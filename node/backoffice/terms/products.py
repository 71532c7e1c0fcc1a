"""The forms of shares, savings products and loan products."""

from typing import Final

from node.backoffice.terms.form import Form, Key
from node.backoffice.terms.notation import (
    DAYS,
    MONTHS,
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
from node.common.i18n.message import Bilingual
from node.common.i18n.percent import BP, PPM
from protocol.contracts.lending.product_records import DecidedBy
from protocol.contracts.savings.records import Basis, ProductKind
from protocol.finance.allocation import Bucket, FutureRule
from protocol.finance.day_count import DayCount
from protocol.finance.schedule import Method, PeriodUnit

CURRENCY: Final = Key(
    "currency", ("asset",), Named("symbols"), Bilingual("currency of all amounts", "所有金额的币种")
)
SHARES: Final = Form(
    "shares",
    "shares.create_class",
    (
        Key("name", ("name",), Words(True), Bilingual("name shown to members", "社员看到的名称")),
        CURRENCY,
        Key("price", ("par",), Money(), Bilingual("price of one share", "每股金额")),
        Key(
            "membership",
            ("membership",),
            YesNo(),
            Bilingual("members must hold shares of this class", "社员必须持有"),
        ),
        Key(
            "least",
            ("minimum",),
            Count(),
            Bilingual("minimum number of shares that a member must keep", "做社员期间至少持有的股数"),
        ),
        Key(
            "most",
            ("maximum",),
            Count(),
            Bilingual("maximum number of shares per member", "每位社员最多持有的股数"),
        ),
        Key(
            "redeem_after",
            ("redeem_after_days",),
            Span(DAYS),
            Bilingual("wait between the latest purchase and redemption", "最近一次认购后，要等多久才能退股"),
        ),
        Key(
            "yearly_cap",
            ("yearly_cap_bp",),
            Percent(BP),
            Bilingual("maximum part of the capital redeemed in a year", "一年内最多退还的股金比例"),
        ),
        Key(
            "solvency",
            ("solvency_bp",),
            Percent(BP),
            Bilingual(
                "minimum net assets to deposits and capital; below it, redemptions wait",
                "净资产与存款和股金之比；不够时退股要等候",
            ),
        ),
        Key(
            "dividend_cap",
            ("dividend_cap_ppm",),
            Percent(PPM),
            Bilingual("maximum annual dividend rate", "每年分红上限"),
        ),
    ),
    title=Bilingual("share class", "股金种类"),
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
        Key("name", ("name",), Words(True), Bilingual("name shown to members", "社员看到的名称")),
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
                }
            ),
            Bilingual(
                "book: instant access; notice; term; monthly: fixed monthly deposit; group: shared by "
                "several members",
                "book 活期；notice 通知；term 定期；monthly 每月定额；group 几人合存",
            ),
        ),
        Key(
            "rate",
            ("rates", "floors"),
            Steps(Money(), Percent(PPM)),
            Bilingual("annual interest rate; can be tiered by balance", "年利率；可按余额分档"),
        ),
        Key("day_count", ("day_count",), _DAY_COUNT, Bilingual("day count convention", "计息天数的算法")),
        Key(
            "minimum",
            ("minimum",),
            Money(),
            Bilingual("minimum balance while the account is open", "账户中须一直保留的金额"),
        ),
        Key(
            "notice",
            ("notice_days",),
            Span(DAYS),
            Bilingual("notice period for withdrawals (kind notice)", "通知后多久才能取（notice 类）"),
        ),
        Key(
            "term",
            ("term_days",),
            Span(DAYS),
            Bilingual("length of the fixed term (kind term)", "存期（term 类）"),
        ),
        Key(
            "break_loss",
            ("break_bp",),
            Percent(BP),
            Bilingual("part of the interest forfeited on early withdrawal", "提前支取时扣掉的利息比例"),
        ),
        Key(
            "credited_every",
            ("posting_months",),
            Span(MONTHS),
            Bilingual("how often interest is credited", "多久入账一次利息"),
        ),
        Key(
            "tax", ("withholding_bp",), Percent(BP), Bilingual("withholding tax on interest", "代扣的利息税")
        ),
        Key(
            "reserve",
            ("reserve_bp",),
            Percent(BP),
            Bilingual(
                "part of deposits kept liquid; below it, withdrawals queue",
                "存款中须保持可动用的比例；不够时取款要排队",
            ),
        ),
        Key(
            "daily_free",
            ("daily_free",),
            Money(),
            Bilingual(
                "amount a member may withdraw per day despite the queue", "排队时每位社员每天仍可取的金额"
            ),
        ),
        Key(
            "basis",
            ("basis",),
            Choice({"daily": Basis.DAILY, "lowest": Basis.MINIMUM, "average": Basis.AVERAGE}),
            Bilingual(
                "balance that earns interest: daily, the lowest of the period, or its average",
                "按哪种余额计息：每日、期内最低或平均",
            ),
        ),
        Key(
            "monthly",
            ("monthly",),
            Money(),
            Bilingual("amount to deposit every month (kind monthly)", "每月存入的金额（monthly 类）"),
        ),
    ),
    title=Bilingual("savings product", "存款品种"),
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
        Key("name", ("name",), Words(True), Bilingual("name shown to members", "社员看到的名称")),
        CURRENCY,
        Key("least", ("principal_min",), Money(), Bilingual("smallest loan", "每笔最少")),
        Key("most", ("principal_max",), Money(), Bilingual("largest loan", "每笔最多")),
        Key(
            "instalments",
            ("rows_min", "rows_max"),
            Range(),
            Bilingual("minimum and maximum number of instalments", "最少和最多期数"),
        ),
        Key(
            "every",
            ("every", "period_unit"),
            Period(_PERIODS),
            Bilingual("how often an instalment falls due", "多久还一期"),
        ),
        Key("rate", ("rate_ppm",), Percent(PPM), Bilingual("annual interest rate", "年利率")),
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
            Bilingual("repayment method", "还款方式"),
        ),
        Key("day_count", ("day_count",), _DAY_COUNT, Bilingual("day count convention", "计息天数的算法")),
        Key(
            "rounded_to",
            ("instalment_unit",),
            Money(),
            Bilingual("instalments are rounded to a multiple of this", "每期金额是它的整数倍"),
        ),
        Key(
            "smooth",
            ("is_smooth",),
            YesNo(),
            Bilingual(
                "spread the last instalment's difference over all instalments", "把末期的差额分摊到各期"
            ),
        ),
        Key(
            "balloon",
            ("balloon_bp",),
            Percent(BP),
            Bilingual(
                "part of the principal left to the last instalment (method balloon)",
                "留到末期偿还的本金比例（balloon 方式）",
            ),
        ),
        Key(
            "parts",
            ("custom_bp",),
            Each(Percent(BP)),
            Bilingual(
                "part of the principal in each instalment (method by parts)",
                "各期偿还的本金比例（by parts 方式）",
            ),
        ),
        Key(
            "grace_principal",
            ("grace_principal",),
            Count(),
            Bilingual("initial instalments that repay no principal", "开头几期不还本金"),
        ),
        Key(
            "grace_interest",
            ("grace_interest",),
            Count(),
            Bilingual("initial instalments whose interest is deferred", "开头几期的利息推到下一期"),
        ),
        Key(
            "interest_free",
            ("interest_free",),
            Count(),
            Bilingual("initial instalments that are free of interest", "开头几期不计利息"),
        ),
        Key(
            "daily_interest",
            ("is_daily",),
            YesNo(),
            Bilingual(
                "interest follows the daily balance, not the schedule", "利息按每天实际欠款计算，不按还款表"
            ),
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
            Bilingual("effect of an early repayment", "提前还的钱用来做什么"),
        ),
        Key(
            "order",
            ("order",),
            Each(_BUCKETS),
            Bilingual("order in which a payment is allocated", "还款先抵什么"),
        ),
        Key(
            "grace",
            ("grace_days",),
            Span(DAYS),
            Bilingual("grace period before an instalment is overdue", "到期后的宽限"),
        ),
        Key(
            "penalty",
            ("penalty_flat",),
            Money(),
            Bilingual("flat penalty for each overdue instalment", "每期逾期的罚款"),
        ),
        Key(
            "penalty_rate",
            ("penalty_ppm",),
            Percent(PPM),
            Bilingual("daily penalty rate on overdue principal", "逾期本金的每日罚息"),
        ),
        Key(
            "cap",
            ("cap_bp",),
            Percent(BP),
            Bilingual(
                "cap on interest and penalties, as part of the principal; 0 %: no cap",
                "利息和罚息最多占本金多少；0 % 表示不限",
            ),
        ),
        Key(
            "fee", ("fee_flat",), Money(), Bilingual("flat fee charged on disbursement", "放款时收取的手续费")
        ),
        Key(
            "fee_rate",
            ("fee_bp",),
            Percent(BP),
            Bilingual("fee on disbursement, as part of the principal", "放款时收取的手续费，占本金的比例"),
        ),
        Key(
            "fee_spread",
            ("spreads_fee",),
            YesNo(),
            Bilingual(
                "the fee is recognised as income over the instalments", "手续费随各期计入收入，不一次计入"
            ),
        ),
        Key(
            "member_for",
            ("months_min",),
            Span(MONTHS),
            Bilingual("length of membership required to borrow", "入社多久后可以借款"),
        ),
        Key(
            "shares",
            ("shares_min",),
            Money(),
            Bilingual("paid-in share capital required to borrow", "须已缴的股金"),
        ),
        Key(
            "loans",
            ("loans_max",),
            Count(),
            Bilingual("maximum number of loans per member at a time", "每位社员同时最多几笔"),
        ),
        Key(
            "savings_multiple",
            ("savings_multiple_bp",),
            Percent(BP, True),
            Bilingual(
                "maximum debt to own savings for automatic approval; 0 %: no limit",
                "自动批准时，借款最多为本人存款的几倍；0 % 表示不看",
            ),
        ),
        Key(
            "income_part",
            ("dsr_bp",),
            Percent(BP),
            Bilingual(
                "maximum part of income spent on instalments; 0 %: not checked",
                "各期还款最多占收入的比例；0 % 表示不看",
            ),
        ),
        Key(
            "equity_part",
            ("exposure_bp",),
            Percent(BP),
            Bilingual(
                "maximum debt of one member to the co-op's equity; 0 %: no limit",
                "一位社员的欠款最多占本社权益的比例；0 % 表示不看",
            ),
        ),
        Key(
            "reserve",
            ("reserve_bp",),
            Percent(BP),
            Bilingual("part of all savings that must stay liquid", "放款后存款中仍须可动用的比例"),
        ),
        Key(
            "automatic",
            ("auto_max",),
            Money(),
            Bilingual("maximum debt that is approved automatically", "欠款不超过这个数时自动批准"),
        ),
        Key(
            "committee",
            ("committee",),
            Words(),
            Bilingual("role that decides the other applications", "其余由哪个职务审批"),
        ),
        Key(
            "approvals",
            ("approvals",),
            Count(),
            Bilingual("number of committee approvals required", "需要几个人同意"),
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
            Bilingual("who decides loans that are not approved automatically", "不能自动批准的由谁决定"),
        ),
        Key(
            "score",
            ("score_min",),
            Count(),
            Bilingual(
                "minimum credit score for automatic approval; 0: not checked",
                "自动批准的最低信用分；0 表示不看",
            ),
        ),
        Key(
            "by_score",
            ("by_score",),
            YesNo(),
            Bilingual(
                "the credit score table adds to the rate and limits the amount", "按信用分调整利率和额度"
            ),
        ),
        Key("guarantors", ("guarantors_max",), Count(), Bilingual("maximum number", "最多人数")),
        Key(
            "guarantors_least",
            ("guarantors_min",),
            Count(),
            Bilingual("minimum guarantors for automatic approval", "自动批准时最少的担保人数"),
        ),
        Key(
            "covered",
            ("coverage_bp",),
            Percent(BP),
            Bilingual(
                "cover by guarantees and collateral needed for automatic approval",
                "自动批准时，担保须覆盖的本金比例",
            ),
        ),
        Key(
            "collateral",
            ("collateral",),
            Each(Named("collateral")),
            Bilingual(
                "accepted collateral: paper, or an asset; none: any",
                "可接受的担保物：paper 指文件，或某个币种；不写表示都可以",
            ),
        ),
        Key(
            "allowance",
            ("class_bp", "class_days"),
            Steps(Span(DAYS), Percent(BP)),
            Bilingual(
                "loss allowance as part of the principal, by days overdue", "逾期满多少天后计提的本金比例"
            ),
        ),
        Key(
            "allowance_floor",
            ("floor_bp",),
            Percent(BP),
            Bilingual(
                "minimum allowance on loans 31 to 365 days overdue", "逾期 31 至 365 天的贷款最少计提的比例"
            ),
        ),
        Key(
            "no_income_after",
            ("suspend_days",),
            Span(DAYS),
            Bilingual(
                "time overdue after which interest is no longer income", "逾期这么久后，利息不再计入收入"
            ),
        ),
        Key(
            "enforced_after",
            ("enforce_days",),
            Span(DAYS),
            Bilingual(
                "time overdue after which security is enforced; 0 days: never",
                "逾期这么久后动用担保；0 days 表示从不",
            ),
        ),
        Key(
            "written_off_after",
            ("charge_off_days",),
            Span(DAYS),
            Bilingual("time overdue after which the loan is charged off", "逾期这么久后核销"),
        ),
        Key(
            "forgive_penalty",
            ("waive_max",),
            Money(),
            Bilingual("maximum that a loan officer may waive at a time", "信贷员一次最多减免的金额"),
        ),
        Key(
            "forgive_interest",
            ("forgive_max",),
            Money(),
            Bilingual("maximum that a loan officer may waive at a time", "信贷员一次最多减免的金额"),
        ),
        Key(
            "loss_fund",
            ("fund",),
            Named("funds", ""),
            Bilingual(
                "treasury fund that bears losses first; empty: none", "先承担损失的专项资金；空着表示没有"
            ),
        ),
    ),
    title=Bilingual("loan product", "贷款品种"),
    closed_by="lending.close_product",
)
