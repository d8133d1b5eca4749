// The page of a comparison: what it came to, the map with the chosen strategy beside it, then time,
// growth and all numbers. Where something was varied, one cell is chosen for the charts, and
// the tables have a row for each cell.

import type { ComparisonData } from '../data';
import type { Make } from '../view';
import { segmented } from '../controls';
import { h } from '../dom';
import { Scope } from '../scope';
import { curves } from './curves';
import { daily_traffic, ledgers, recovery_times } from './daily_traffic';
import { figures } from './figures';
import { growth } from './growth';
import { decision_map } from './map';
import { assumptions, recommendation } from './recommendation';
import { strategy_panel } from './strategy';
import { baseline, thresholds, verdict_head } from './verdict';

interface Control {
  element: HTMLElement;
  update(): void;
}

export const comparison: Make<ComparisonData> = (data, store) => {
  const scope = new Scope(data, store);
  const map = decision_map(scope);
  const panel = strategy_panel(scope);
  const time = curves(scope);
  const where = data.cells.length > 1 ? cell_control(scope) : null;
  const x = metric_control(scope, 'x axis', 'x');
  const y = metric_control(scope, 'y axis', 'y');
  const { question } = data;
  const costs = growth(scope);
  const rest = [question ? null : costs, figures(scope), thresholds(scope), baseline(scope)].filter(
    (part) => part !== null,
  );
  const parts = [where, x, y, map, panel, time, question ? costs : null, ...rest].filter(
    (part) => part !== null,
  );

  return {
    element: h(
      'section',
      { class: 'view comparison', 'aria-label': 'comparison' },
      verdict_head(data),
      question && recommendation(data, question),
      question && ledgers(question),
      question && recovery_times(question),
      question && daily_traffic(question),
      question && costs?.element,
      question && assumptions(data, question),
      where && h('div', { class: 'where' }, where.element),
      h('div', { class: 'bar' }, x.element, y.element, zoom_buttons()),
      h('div', { class: 'split' }, map.element, panel.element),
      time?.element,
      ...rest.map((part) => part.element),
    ),
    update() {
      for (const part of parts) part.update();
    },
    key(name) {
      switch (name) {
        case '+':
        case '=':
          map.closer(1 / 1.6);
          return true;
        case '-':
          map.closer(1.6);
          return true;
        case '0':
          store.set({ zoom: null });
          return true;
        case '[':
        case ']':
          if (where) store.set({ cell: next_cell(name === ']' ? 1 : -1), seed: null }, true);
          return !!where;
        default:
          return arrow(name);
      }
    },
  };

  // Arrows scroll the page, except where something is there to move.
  function arrow(name: string): boolean {
    const [right, up] = {
      ArrowLeft: [-1, 0],
      ArrowRight: [1, 0],
      ArrowUp: [0, 1],
      ArrowDown: [0, -1],
    }[name] ?? [0, 0];
    if (right && time?.step(right)) return true;
    if ((!right && !up) || map.zoom.whole || !map.element.contains(document.activeElement))
      return false;
    map.zoom.move(right * 0.2, up * 0.2);
    return true;
  }

  function next_cell(way: number): number {
    return (scope.cell + way + data.cells.length) % data.cells.length;
  }

  function zoom_buttons(): HTMLElement {
    const button = (text: string, title: string, run: () => void): HTMLElement => {
      const element = h('button', { type: 'button', title, 'aria-label': title }, text);
      element.addEventListener('click', run);
      return element;
    };
    return h(
      'div',
      { class: 'segmented zoom', role: 'group', 'aria-label': 'zoom' },
      button('−', 'zoom out (−)', () => map.closer(1.6)),
      button('+', 'zoom in (+), or drag a rectangle on the map', () => map.closer(1 / 1.6)),
      button('all', 'show the whole map (0)', () => store.set({ zoom: null })),
    );
  }
};

function metric_control(scope: Scope, label: string, side: 'x' | 'y'): Control {
  const select = h(
    'select',
    { 'aria-label': label },
    ...scope.names.map((name) => h('option', { value: name }, scope.words(name))),
  );
  // What was near on the old axis is not on the new one.
  select.addEventListener('change', () =>
    scope.store.set({ [side]: select.value, zoom: null }, true),
  );
  return {
    element: h('label', {}, `${label} `, select),
    update: () => (select.value = scope[side]),
  };
}

/** Buttons for a few values of one thing, else a list of all combinations. */
function cell_control(scope: Scope): Control {
  const { data, store } = scope;
  const set = (cell: string): void => store.set({ cell: Number(cell), seed: null }, true);
  const get = (): string => String(scope.cell);
  const [{ values }] = data.vary;
  if (data.vary.length === 1 && values.join('').length < 56)
    return segmented<string>(
      scope.path_words(0),
      values.map((value, i): [string, string, string] => [String(i), value, data.cells[i]]),
      get,
      set,
      store,
    );
  const select = h(
    'select',
    { 'aria-label': 'configuration' },
    ...data.cells.map((_, i) => h('option', { value: i }, scope.cell_words(i))),
  );
  select.addEventListener('change', () => set(select.value));
  return {
    element: h('label', {}, 'configuration ', select),
    update: () => (select.value = get()),
  };
}
