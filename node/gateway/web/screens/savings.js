// Savings: what there is, how it grew, each line of it, and what else one can save in. #savings/ACCOUNT
import { act } from '../act.js';
import { steps } from '../charts.js';
import { SavingsKind } from '../constants.js';
import { amountField, askButton, signButton } from '../controls.js';
import { h } from '../dom.js';
import { holder } from '../holder.js';
import { dateOfDay, percent, t, today } from '../i18n.js';
import { inCurrency, me } from '../me.js';
import { price } from '../money.js';
import { card, columns, facts, figure, heading, hint, icon, row, rows, sum } from '../parts.js';
import { ask, call } from '../rpc.js';
import { newestLines, savingsLine, statementButtons } from './activity.js';

const LINES_MAX = 100;
const RECENT_LINES = 6;

export async function load([number]) {
  const found = await ask({
    savings: holder().member && ['savings_get', { address: holder().address }],
    products: ['savings_products'],
  });
  const accounts = inCurrency(found.savings?.accounts ?? []);
  const shown = accounts.find((one) => one.account === Number(number)) ?? accounts[0];
  const withRates = async (one) => ({
    ...one,
    rates: (await call('savings_rates', { product: one.product }))[0].rates,
  });
  const [statement, ...products] = await Promise.all([
    shown && newestLines(shown.account, LINES_MAX),
    ...inCurrency(found.products).map(withRates),
  ]);
  return { accounts, shown, statement, products };
}

const terms = ({ kind, rates, termDays, noticeDays, monthly }) =>
  [
    t('aYear', { rate: [...new Set([rates[0], rates.at(-1)])].map(percent).join(' – ') }),
    termDays && t('term', { n: termDays }),
    kind === SavingsKind.DEPOSITS ? t('onExit', { n: noticeDays }) : noticeDays && t('noticeOf', { n: noticeDays }),
    BigInt(monthly) && t('monthly', { sum: price(monthly) }),
  ]
    .filter(Boolean)
    .join(' · ');

function holding(
  { account, productName, balance, interest, free, locked, notice, noticeDay, matures, rates, isRateFixed, arrears },
  product,
  lines,
) {
  const names = { account: () => productName };
  const move = (title, method, kind) =>
    askButton(
      title,
      () => [amountField()],
      ({ amount }) => act([[method, { account, amount }]], { names }),
      kind,
    );
  const isDeposits = product.kind === SavingsKind.DEPOSITS;
  const lacksNotice = product.noticeDays > 0 && !(noticeDay && noticeDay <= today());
  const more = () => hint(t('breakNote', { day: dateOfDay(matures), part: percent(product.breakBp * 100) }));
  return card(
    productName,
    figure(t('saved'), balance),
    hint(terms({ ...product, rates })),
    matures && hint(isRateFixed ? t('rateFixed') : t('rateMoves')),
    lines.length > 1 && steps(t('balance'), lines, me.coop.time),
    facts(
      [t('earned'), sum(interest)],
      matures ? [t('matures'), dateOfDay(matures)] : !product.noticeDays && !isDeposits && [t('freeAtOnce'), sum(free)],
      BigInt(locked) > 0n && [t('locked'), sum(locked)],
      BigInt(arrears) > 0n && [t('behind'), sum(arrears)],
      noticeDay && [t('freeFrom', { day: dateOfDay(noticeDay) }), sum(notice)],
    ),
    matures
      ? signButton(t('takeOut'), () => act([['savings.end_term', { account }]], { names, more }), 'second')
      : h(
          'div.pair',
          move(t('putIn'), 'savings.deposit'),
          !isDeposits && !lacksNotice && move(t('takeOut'), 'savings.withdraw', 'second'),
        ),
    lacksNotice && !isDeposits && !noticeDay && hint(t('noticeFirst', { n: product.noticeDays })),
    product.noticeDays > 0 && !isDeposits && move(t('giveNotice'), 'savings.give_notice', 'second'),
  );
}

const lines = ({ account }, statement) =>
  card(
    t('lately'),
    rows(statement.rows.slice(-RECENT_LINES).reverse().map(savingsLine), t('noMovements')),
    h('a.more', { href: `#activity/0/${account}` }, t('allMovements')),
    statementButtons(account),
  );

function offered(one) {
  const open = ({ amount }) =>
    act([['savings.open', { product: one.product, amount }]], {
      names: { product: () => one.name },
      more: () => hint(terms(one)),
    });
  return row({
    sign: '%',
    title: one.name,
    note: terms(one),
    end: holder().member && askButton(t('begin'), () => [h('b', one.name), amountField()], open, 'quiet'),
  });
}

export function view({ accounts, shown, statement, products }) {
  const other = (one) =>
    one !== shown &&
    row({ sign: icon('save'), title: one.productName, end: sum(one.balance), href: `#savings/${one.account}` });
  return [
    heading('savings'),
    columns(
      [
        shown
          ? holding(
              shown,
              products.find((one) => one.product === shown.product),
              statement.rows,
            )
          : card(null, figure(t('saved'), 0), hint(t('noSavings'))),
        accounts.length > 1 && card(t('otherSavings'), rows(accounts.map(other))),
        holder().member && h('a.button.quiet', { href: '#leaving' }, t('leaving')),
      ],
      [shown && lines(shown, statement), card(t('waysToSave'), rows(products.map(offered), t('noneOffered')))],
    ),
  ];
}
