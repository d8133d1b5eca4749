// A report: the headline, the tabs, and the view that is looked at, kept in step with the state.

import type { PageData, RunData } from './data';
import type { Make, Tab, View } from './view';
import { axis_control, zoom_control } from './controls';
import { command, h, redraw } from './dom';
import { count, moment, plural, units } from './format';
import { main_cause, run_warnings } from './incident/headline';
import { story_of } from './incident/story';
import { help_sheet, listen } from './keyboard';
import { search } from './search';
import { Store, initial, type State } from './state';
import { on_theme, toggle_theme } from './theme';
import { check_headline } from './views/check';
import { history_headline } from './views/history';
import { key_life } from './views/key';
import { numbers } from './views/numbers';
import { spacetime } from './views/spacetime';
import { strip } from './views/strip';
import { transactions } from './views/transactions';
import { has_violations_tab, is_checked_late, violations } from './views/violations';
import { checkup_text } from './views/checkup';

function first_state(data: PageData): State {
  if (data.kind !== 'run') return initial;
  const { key, violation } = story_of(data);
  return {
    ...initial,
    key,
    scope: violation && !is_checked_late(data, violation) ? 'past' : 'all',
    axis: violation ? 'fold' : 'time',
  };
}

function one_key(run: RunData, store: Store): View {
  const view = key_life(run, store);
  const axis = axis_control(store);
  view.element
    .querySelector('.bar')!
    .append(h('span', { class: 'push' }), axis.element, zoom_control(view.timeline!, store));
  return {
    ...view,
    update() {
      axis.update();
      view.update();
    },
  };
}

export function run_tabs(run: RunData): Tab[] {
  const tabs: Tab[] = [];
  const add = (id: string, title: string, make: Make<RunData>): void => {
    tabs.push({ id, title, make: (store) => make(run, store) });
  };
  const has_keys = !run.transactions || run.operations.length > 0 || run.stores.length > 0;
  // The graph explains an anomaly of transactions better than the timeline does.
  const starts_with_graph = story_of(run).violation?.diagram?.kind === 'cycle';
  if (starts_with_graph) add('violations', 'Violations', violations);
  add('strip', 'Timeline', strip);
  if (!starts_with_graph && has_violations_tab(run)) add('violations', 'Violations', violations);
  if (run.transactions) add('operations', 'Operations', transactions);
  if (has_keys) add('key', 'One key', one_key);
  add('spacetime', 'Messages', spacetime);
  add('numbers', 'Metrics', numbers);
  return tabs;
}

const scope_note = (run: RunData): HTMLElement | null =>
  run.scope?.length ? h('small', { class: 'scope' }, run.scope.join(' ')) : null;

function headline(data: PageData, store: Store): HTMLElement {
  if (data.kind === 'run')
    return h(
      'div',
      { class: 'headline' },
      store.state.failure !== null && h('a', { href: '#', class: 'back' }, '← search'),
      h('span', { class: `verdict ${data.verdict}` }, data.verdict),
      h('h1', {}, data.scenario),
      h('p', {}, data.says),
    );
  if (data.kind === 'check') return check_headline(data);
  if (data.kind === 'history') return history_headline(data);
  if (data.kind === 'explanation')
    return h(
      'div',
      { class: 'headline' },
      h('span', { class: 'verdict' }, data.kind),
      h('h1', {}, data.scenario),
      h('p', {}, data.says.headline),
    );
  if (data.kind === 'comparison') {
    const last = BigInt(data.first_seed) + BigInt(data.seeds - 1);
    const seeds =
      data.seeds === 1 ? `seed ${data.first_seed}` : `seeds ${data.first_seed} to ${last}`;
    const cells = data.cells.length > 1 ? `, in ${count(data.cells.length)} configurations` : '';
    return h(
      'div',
      { class: 'headline' },
      h('span', { class: `verdict ${data.verdict}` }, data.verdict),
      h('h1', {}, data.scenario),
      h(
        'p',
        {},
        `${data.subject === 'system' ? plural(data.strategies.length, 'system') : plural(data.strategies.length, 'strategy', 'strategies')} on ${seeds}${cells}`,
      ),
    );
  }
  const failing = data.others?.filter((each) => each.verdict !== 'pass') ?? [];
  const verdicts = [data.verdict ?? data.kind, ...failing.map((each) => each.verdict)];
  const verdict = verdicts.includes('fail')
    ? 'fail'
    : (verdicts.find((each) => each !== 'pass') ?? 'pass');
  const others = failing.length ? `, and ${plural(failing.length, 'other file')} did not pass` : '';
  return h(
    'div',
    { class: 'headline' },
    h('span', { class: `verdict ${verdict}` }, verdict),
    h('h1', {}, data.scenario),
    h(
      'p',
      {},
      `${checkup_text(data)}${count(data.failed)} of ${plural(data.seeds, 'seed')} failed${others}; ${what_ran(data)}`,
    ),
  );
}

/** Of a run or a campaign: the system, or the sync strategy of the built-in node. */
function what_ran(data: { system: string; sync: string }): string {
  return data.system === '' ? `sync: ${data.sync}` : data.system;
}

function cluster_words(run: RunData): string {
  const nodes = plural(run.nodeCount, 'node');
  if (run.system !== '') return `${nodes} of ${run.system}`;
  const copies = plural(run.replication, 'copy', 'copies');
  return `${nodes}, ${plural(run.partitions, 'partition')}, ${copies} of each key; ${what_ran(run)}; versions: ${run.versions}`;
}

/**
 * A pass is only as good as its checks, so they are named here. A failure has them in the footer.
 */
const run_summary = (run: RunData, store: Store): HTMLElement =>
  h(
    'div',
    { class: 'summary' },
    main_cause(run, store),
    run_warnings(run),
    run.verdict !== 'fail' && scope_note(run),
  );

function run_facts(run: RunData): HTMLElement {
  return h(
    'footer',
    {},
    run.verdict === 'fail' && scope_note(run),
    h('p', {}, `${cluster_words(run)}; ${moment(run.virtual_ns)} of virtual time`),
    h('p', {}, `seed ${run.seed}, digest ${run.digest}, rejoin ${run.rejoin}`),
    h('p', {}, command(run.command)),
  );
}

const icon = (text: string, label: string, onclick: () => void): HTMLElement =>
  h('button', { type: 'button', class: 'icon', 'aria-label': label, title: label, onclick }, text);

export class Report {
  readonly store = new Store();
  private update = (): void => {};
  private shown = new AbortController();

  constructor(private readonly root: HTMLElement) {
    this.store.listen(() => this.update());
    on_theme(() => this.update());
  }

  /** In place of what it showed. What the reader has chosen to look at stays. */
  show(data: PageData, tabs: Tab[], first = tabs[0]): void {
    const { store, root } = this;
    Object.assign(units, data.units);
    const was = store.state;
    store.rebase({ ...first_state(data), view: first.id });
    if (data.kind === 'run') {
      // The key that is looked at stays, also when nothing is wrong with it any more.
      if (was.view === 'key' && data.stores.some(({ key }) => key === was.key))
        store.set({ key: was.key });
      if ((was.from ?? 0) > data.virtual_ns) store.set({ from: null, to: null });
    }
    const views = new Map<Tab, View>();
    const chosen = (): Tab => tabs.find((tab) => tab.id === store.state.view) ?? tabs[0];
    const current = (): View => {
      if (!views.has(chosen())) views.set(chosen(), chosen().make(store));
      return views.get(chosen())!;
    };
    const finder = search(data, store);
    const help = help_sheet(data.kind);
    const buttons = tabs.map(({ id, title }, i) =>
      h(
        'button',
        {
          type: 'button',
          title: `shortcut: ${i + 1}`,
          'data-view': id,
          'data-focus': `tab-${id}`,
          onclick: () => store.set({ view: id }, true),
        },
        title,
      ),
    );
    const tools = h(
      'div',
      { class: 'tools' },
      data.kind === 'run' || data.kind === 'comparison' ? finder.element : null,
      icon('◐', 'light or dark theme (d)', toggle_theme),
      icon('?', 'keyboard shortcuts (?)', () => help.showModal()),
    );
    const main = h('main', { id: 'view' });
    this.update = () => {
      const view = current();
      if (main.firstChild !== view.element) main.replaceChildren(view.element);
      for (const button of buttons) {
        if (button.dataset.view === chosen().id) button.setAttribute('aria-current', 'page');
        else button.removeAttribute('aria-current');
      }
      view.update();
    };
    redraw(root, () => {
      root.replaceChildren(
        h('header', {}, headline(data, store), tools),
        ...(data.kind === 'run' ? [run_summary(data, store)] : []),
        ...(tabs.length > 1 ? [h('nav', { 'aria-label': 'views' }, ...buttons)] : []),
        main,
        data.kind === 'run'
          ? run_facts(data)
          : h('footer', {}, h('p', {}, `${data.file}, rejoin ${data.rejoin}`)),
        help,
      );
      this.update();
    });
    this.shown.abort();
    this.shown = new AbortController();
    const end = data.kind === 'run' ? data.virtual_ns : 0;
    listen(
      { store, tabs, end, current, search: finder.focus, theme: toggle_theme, help },
      this.shown.signal,
    );
  }
}
