// All actions: every built-in method by topic, and the generated form of one. #actions/lending.waive
import { METHODS } from '../../calls.js';
import { draft, input, write } from '../../controls.js';
import { h } from '../../dom.js';
import { t } from '../../i18n.js';
import { isOfModule } from '../../methods/book.js';
import { titleOf } from '../../methods/values.js';
import { banner, head, panel, split, switcher } from '../parts.js';
import { holds, officeTitle, user } from '../user.js';
import { formView, loadForm } from './form.js';

/** Methods for which Products and staff has a form with templates and help. */
const WITH_TERMS = {
  'bank.add_employer': 'employer',
  'charges.create_charge': 'charge',
  'lending.create_product': 'loan',
  'lending.create_product_with_options': 'loan',
  'lending.create_product_with_set_off': 'loan',
  'members.define_role': 'office',
  'savings.create_product': 'savings',
  'shares.create_class': 'shares',
  'voting.set_policy': 'vote',
};

const listBuiltIn = () => Object.keys(METHODS).filter((name) => !isOfModule(name));
const isOfMyOffice = ({ offices }) => offices.some((one) => user.offices.includes(one));
const isForVote = ({ offices, isVoted, isForAnybody }) => isVoted && !offices.length && !isForAnybody;
const FILTERS = { mine: isOfMyOffice, votes: isForVote, all: () => true };

// Each action is a route, and a new route empties the draft.
const wanted = { filter: 'mine', text: '' };

export async function load([name]) {
  if (!listBuiltIn().includes(name)) return {};
  return { name, form: !METHODS[name].exception && (await loadForm(name)) };
}

export function enter() {
  draft.search = wanted.text;
}

/** @param {import('../../calls.js').Method} method */
function sayWho({ offices, isVoted, isForAnybody, own }) {
  const who = [...offices.map(officeTitle), isVoted && t('actions.byVote')].filter(Boolean);
  if (isForAnybody && !offices.length) who.unshift(t(own ? 'actions.byOwner' : 'actions.byAnybody'));
  return who.join(t('staff.comma'));
}

const topicOf = (name) => t(`topic.${name.split('.')[0]}`);

function listFound() {
  const words = wanted.text.toLowerCase().split(/\s+/).filter(Boolean);
  const fits = (name) => words.every((word) => `${titleOf(name)} ${topicOf(name)}`.toLowerCase().includes(word));
  return listBuiltIn().filter((name) => (words.length ? fits(name) : FILTERS[wanted.filter](METHODS[name])));
}

function actions(open) {
  const found = listFound();
  const item = (name) =>
    h(
      'li',
      { key: name },
      h(
        'a',
        { href: `#actions/${name}`, 'aria-current': name === open && 'true' },
        titleOf(name),
        h('small.soft', sayWho(METHODS[name])),
      ),
    );
  const topic = (title) => [
    h('h2.topic', title),
    h('ul.items', found.filter((one) => topicOf(one) === title).map(item)),
  ];
  const oninput = ({ target }) => write('search', (wanted.text = target.value));
  return h(
    'section.card.flush.catalogue',
    h('div.card-head', input({ name: 'search', label: t('actions.search'), type: 'search', oninput })),
    found.length
      ? h('div.topics', [...new Set(found.map(topicOf))].sort().map(topic))
      : h('p.empty', t('actions.none')),
  );
}

function chosen({ name, form }) {
  if (!name)
    return panel(
      t('actions.how'),
      null,
      ['sign', 'board', 'members'].map((way) => h('p', t(`actions.how.${way}`))),
    );
  const terms = holds('board') && WITH_TERMS[name];
  return panel(
    titleOf(name),
    sayWho(METHODS[name]),
    terms && h('p', h('a', { href: `#products/new/${terms}` }, t('actions.withTerms'))),
    form
      ? h('div', { id: `form-${name}` }, formView(form))
      : banner('plain', t('actions.noForm'), t(`actions.exception.${METHODS[name].exception}`)),
  );
}

export function view(data) {
  const choose = (filter) => {
    Object.assign(wanted, { filter, text: '' });
    write('search', '');
  };
  const filters = Object.keys(FILTERS).map(
    (name) => /** @type {[string, string]} */ ([name, t(`actions.filter.${name}`)]),
  );
  return [
    head(t('staff.menu.actions'), switcher(filters, wanted.text ? 'all' : wanted.filter, choose)),
    split(actions(data.name), chosen(data), 'wide'),
  ];
}
