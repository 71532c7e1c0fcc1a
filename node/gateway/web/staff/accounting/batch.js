// Batch postings: a payment list from the treasurer's current account, paid in parts, and each row once.
import { act } from '../../act.js';
import { readText } from '../../calls.js';
import { Limit } from '../../constants.js';
import { draft, form, signButton, textField } from '../../controls.js';
import { download, h, redraw, reload } from '../../dom.js';
import { formatNumber, t } from '../../i18n.js';
import { me } from '../../me.js';
import { amount, price, total } from '../../money.js';
import { Refused, call } from '../../rpc.js';
import { list } from '../list.js';
import { banner, keyFigure, panel, split } from '../parts.js';
import { fileField } from '../reports/fields.js';
import { awaitReport, forgetReport, loadReport, whenReady } from '../reports/long.js';
import { user } from '../user.js';
import { toBase64 } from '../actions/documents.js';

const FILE_BYTES_MAX = 700_000;
const MISSING = null;

export async function loadBatch() {
  const balance = await call('assets_balance', { address: user.address, asset: me.asset });
  const outcome = draft.checked && (await loadReport('staff_checkBatch', draft.checked, ({ batch }) => batch));
  return { available: balance?.available ?? '0', outcome };
}

async function check({ reference }) {
  if (!draft.file) {
    draft.file = MISSING;
    return redraw();
  }
  if (draft.file.size > FILE_BYTES_MAX) throw new Refused('accounting.listSize');
  const content = await toBase64(draft.file);
  draft.checked = { officer: user.address, asset: me.asset, name: draft.file.name, content, reference };
  checkAgain();
}

function checkAgain() {
  forgetReport();
  reload();
}

const uncheckedNames = (count) =>
  count ? banner('warn', t('accounting.unchecked', { count: formatNumber(count) }), t('accounting.unchecked.note')) : null;

// The books are asked once more before each part, since another tab or computer may have paid it.
// If that happens while the confirmation is open, the ledger refuses the part.
async function pay() {
  forgetReport();
  const { batch } = await awaitReport('staff_checkBatch', draft.checked, (answer) => answer.batch);
  if (!batch.next.length) return reload();
  const { reference } = draft.checked;
  const payments = batch.next.map((one) => ({ to: one.payee, amount: one.amount }));
  const say = ({ values }, { isDone }) =>
    t(isDone ? 'accounting.done.list' : 'accounting.effect.list', {
      n: values.payments.length,
      sum: price(total(values.payments.map(([, sum]) => sum))),
      reference: readText(values.ref),
    });
  const part = { asset: me.asset, payments, ref: reference, paidBefore: batch.paid };
  await act([['assets.pay_list', part]], { say, more: () => uncheckedNames(batch.unchecked), done: checkAgain });
}

function verdict({ problems, others, left, leftAmount, next, unchecked }, available) {
  if (problems.length)
    return banner('bad', t('accounting.badRows', { n: problems.length }), t('accounting.badRows.note'));
  if (others) return banner('bad', t('accounting.otherList'), t('accounting.otherList.note'));
  if (!left) return banner('good', t('accounting.listPaid'), t('accounting.listPaid.note'));
  if (BigInt(leftAmount) > BigInt(available))
    return banner('bad', t('accounting.tooLittle', { sum: amount(leftAmount), available: amount(available) }));
  const label = t(next.length < left ? 'accounting.payPart' : 'accounting.payAll', { n: next.length });
  const offer = h('div.spread', h('p.passed', t('accounting.rowsGood')), signButton(label, pay));
  return [uncheckedNames(unchecked), offer];
}

function rows({ problems, next }) {
  const number = { key: 'row', label: t('accounting.row'), kind: /** @type {const} */ ('number') };
  if (problems.length)
    return list({
      id: 'problems',
      title: t('accounting.problems'),
      rows: problems,
      columns: [number, { key: 'why', label: t('accounting.problem') }],
    });
  return (
    next.length > 0 &&
    list({
      id: 'payments',
      title: t('accounting.payments'),
      rows: next,
      columns: [
        { key: 'payee', label: t('accounting.payee'), kind: 'person' },
        number,
        { key: 'amount', label: t('amount'), kind: 'amount' },
      ],
    })
  );
}

function result({ batch }, available) {
  const count = (n) => t('accounting.paymentCount', { n, count: formatNumber(n) });
  return [
    h(
      'div.figures',
      keyFigure(t('accounting.toPay'), amount(batch.leftAmount), count(batch.left)),
      keyFigure(t('accounting.alreadyPaid'), amount(batch.paidAmount), count(batch.paid)),
      keyFigure(t('accounting.available'), amount(available), t('accounting.ownAccount')),
    ),
    panel(draft.checked.name, draft.checked.reference, verdict(batch, available), rows(batch)),
  ];
}

const example = () => `\ufeff${t('accounting.templateHeadings')}\n6,,1200.50\n`;

const guide = () =>
  panel(
    t('accounting.tab.batch'),
    null,
    h('p', t('accounting.batch.what')),
    h('p', t('accounting.batch.file')),
    h('p', t('accounting.batch.once')),
    h(
      'p',
      h(
        'button.link',
        { type: 'button', onclick: () => download('payments.csv', example()) },
        t('accounting.template'),
      ),
    ),
  );

export function batchTab({ outcome, available }) {
  const items = [
    fileField(
      'file',
      t('accounting.listFile'),
      '.csv,.xlsx,.xls',
      draft.file === MISSING && t('accounting.chooseFile'),
    ),
    textField('reference', t('accounting.reference'), Limit.REFERENCE_BYTES, true),
    h('p.soft.small', t('accounting.reference.note')),
  ];
  return split(
    outcome ? whenReady(outcome, (answer) => result(answer, available)) : guide(),
    panel(t('accounting.newList'), null, form(items, t('accounting.checkList'), check, 'second')),
  );
}
