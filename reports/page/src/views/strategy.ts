// The strategy that is chosen: what became of its promises, how it differs from the reference seed by
// seed, and its runs, with the command that shows each.

import type { Outcome, Point, Strategy } from '../data';
import type { Scope } from '../scope';
import { command, h, redraw } from '../dom';
import { PAIRS, interval, interval_words, signed, tone } from '../differences';
import { count, metric, plural } from '../format';
import { inline_glyph } from '../glyph';

const LISTED = 500; // runs to choose from; the map has them all

const PROMISES: Record<Outcome['promises'], string> = {
  none: 'No guarantees in this scenario',
  unchecked: 'No run tested its guarantees',
  kept: 'Its guarantees held',
  broken: '',
  unknown: '',
};

export function strategy_panel(scope: Scope): { element: HTMLElement; update(): void } {
  const { data, store } = scope;
  const element = h('section', { class: 'details', 'aria-label': 'the chosen strategy' });

  function promises(strategy: Strategy): HTMLElement {
    const { broken, invalid, promises: status } = scope.outcome(strategy);
    const runs = scope.points(strategy).length - invalid;
    const items = broken.map((b) => {
      const times =
        b.runs === runs ? `all ${count(runs)} runs` : `${count(b.runs)} of ${count(runs)} runs`;
      const promised =
        b.promised === 0
          ? 'not guaranteed'
          : b.promised === b.runs
            ? 'guaranteed'
            : `guaranteed in ${count(b.promised)} of them`;
      return h(
        'li',
        { class: b.promised ? 'bad' : null },
        h('b', {}, b.invariant),
        ` failed in ${times} (${promised})`,
      );
    });
    const silent = scope.points(strategy).filter((p) => p.invalid);
    for (const why of new Set(silent.map((p) => p.invalid))) {
      const n = silent.filter((p) => p.invalid === why).length;
      items.push(
        h('li', { class: 'silent' }, `${plural(n, 'run')} without a valid result: ${why}`),
      );
    }
    const says = status === 'kept' && !broken.length ? 'Passed every check' : PROMISES[status];
    return h(
      'div',
      {},
      says ? h('p', { class: status === 'kept' ? 'good' : 'sub' }, says) : '',
      items.length ? h('ul', { class: 'broken' }, ...items) : '',
    );
  }

  function differences(strategy: Strategy): HTMLElement {
    const rows = data.metrics.flatMap(({ name, help, better }) => {
      const sum = scope.summary(strategy, name);
      if (!sum || sum.difference === null) return [];
      return h(
        'tr',
        { class: tone(sum, better) },
        h('th', { scope: 'row', title: help }, scope.words(name)),
        h(
          'td',
          { class: 'number' },
          h('b', {}, sum.same ? 'same' : signed(name, sum.difference)),
          sum.same ? '' : h('small', {}, interval_words(name, sum)),
        ),
        h('td', {}, interval(sum)),
      );
    });
    const pairs = Math.max(
      0,
      ...data.metrics.map((m) => scope.summary(strategy, m.name)?.pairs ?? 0),
    );
    return h(
      'table',
      { class: 'differences' },
      h(
        'caption',
        {},
        pairs < PAIRS
          ? `Median difference from ${data.reference}. No intervals: they need ${PAIRS} pairs of runs, and there are ${pairs}.`
          : `Median difference from ${data.reference}, with its 95% interval. Hollow circles are inconclusive.`,
      ),
      h('tbody', {}, ...rows),
    );
  }

  function runs(strategy: Strategy): HTMLElement {
    const points = scope.points(strategy);
    const { run } = scope;
    const select = h(
      'select',
      { 'aria-label': 'seed', 'data-focus': 'seed' },
      h('option', { value: '' }, 'choose a seed, or click a dot'),
      ...points
        .filter((point, i) => i < LISTED || point === run)
        .map((p) =>
          h(
            'option',
            { value: p.seed },
            `seed ${p.seed}: ${p.invalid ? 'no valid result' : p.verdict}`,
          ),
        ),
    );
    select.value = run ? String(run.seed) : '';
    select.addEventListener('change', () => store.set({ seed: select.value || null }, true));
    return h('div', {}, h('h4', {}, 'Individual runs'), select, run ? about(run) : '');
  }

  const about = (point: Point): HTMLElement =>
    h(
      'div',
      { class: 'run-of-it' },
      h(
        'p',
        { class: 'sub' },
        point.invalid ||
          [scope.x, scope.y]
            .map((name) => `${scope.words(name)}: ${metric(name, point.metrics[name])}`)
            .join('; '),
      ),
      command(point.command),
      h('p', { class: 'sub' }, 'This command repeats the run and opens its report.'),
    );

  function draw(): void {
    const strategy = scope.picked;
    if (!strategy) {
      element.replaceChildren(
        h(
          'p',
          { class: 'note' },
          `Choose a strategy to see how it differs from ${data.reference}, seed by seed.`,
        ),
      );
      return;
    }
    const index = data.strategies.indexOf(strategy);
    element.replaceChildren(
      h('h3', {}, inline_glyph(index, scope.standing(strategy)), scope.label(strategy)),
      data.cells.length > 1 ? h('p', { class: 'sub' }, `with ${scope.cell_words(scope.cell)}`) : '',
      promises(strategy),
      strategy.name === data.reference
        ? h('p', { class: 'sub' }, 'This is the reference: the others are compared with it.')
        : differences(strategy),
      runs(strategy),
    );
  }

  return { element, update: () => redraw(element, draw) };
}
