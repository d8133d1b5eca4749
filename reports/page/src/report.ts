// A report: the headline, the tabs, and the view that is looked at, kept in step with the state.

import type { PageData, RunData } from './data';
import type { Make, Tab, View } from './view';
import { axis_control, zoom_control } from './controls';
import { command, h, redraw } from './dom';
import { count, moment, plural, units } from './format';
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
import { has_violations_tab, main_cause, violations } from './views/violations';

function first_state(data: PageData): State {
  if (data.kind !== 'run') return initial;
  const stale = data.operations.find((op) => op.stale);
  const key = stale?.key ?? data.violations.find((v) => v.key && !v.transactions)?.key ?? null;
  return {
    ...initial,
    key,
    scope: data.violations.length ? 'past' : 'all',
    axis: data.violations.length ? 'fold' : 'time',
  };
}

function staleness(run: RunData, store: Store): View {
  const view = strip(run, store);
  view.element.prepend(
    h(
      'div',
      { class: 'bar head' },
      h('p', { class: 'about' }, run.about),
      zoom_control(view.timeline!, store),
    ),
  );
  return view;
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
  if (has_violations_tab(run)) add('violations', 'Violations', violations);
  if (run.transactions) add('operations', 'Operations', transactions);
  add('strip', has_keys ? 'Staleness' : 'Nodes', staleness);
  if (has_keys) add('key', 'One key', one_key);
  add('spacetime', 'Messages', spacetime);
  add('numbers', 'Metrics', numbers);
  return tabs;
}

function headline(data: PageData): HTMLElement {
  if (data.kind === 'run')
    return h(
      'div',
      { class: 'headline' },
      h('span', { class: `verdict ${data.verdict}` }, data.verdict),
      h('h1', {}, data.scenario),
      h('p', {}, data.says),
      main_cause(data),
      data.scope?.length ? h('small', { class: 'scope' }, data.scope.join(' ')) : null,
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
  return h(
    'div',
    { class: 'headline' },
    h('span', { class: 'verdict' }, data.kind),
    h('h1', {}, data.scenario),
    h('p', {}, `${count(data.failed)} of ${plural(data.seeds, 'seed')} failed; ${what_ran(data)}`),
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

function run_facts(run: RunData): HTMLElement {
  return h(
    'footer',
    {},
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
          'data-view': id,
          'data-focus': `tab-${id}`,
          onclick: () => store.set({ view: id }, true),
        },
        title,
        h('kbd', { 'aria-hidden': 'true' }, String(i + 1)),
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
        h('header', {}, headline(data), tools),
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
