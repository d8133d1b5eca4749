// How a metric grows with what was varied, both logarithmic: medians with their spread, and the line of
// the fitted exponent through the middle of what it was fitted to.

import type { Scope } from '../scope';
import { breakable, h, s } from '../dom';
import { glyph, inline_glyph } from '../glyph';
import { growth_of, place_in, type Fit, type Growth } from '../growth';
import { make_ruler, type Ruler } from '../ruler';
import { sheet, type Column } from '../table';
import { hue } from '../theme';

const HEIGHT = 380;
const fixed = (n: number): string => (Math.abs(n) < 0.005 ? 0 : n).toFixed(2).replace('-', '−');
const times = (exponent: number): string => {
  const factor = Number((10 ** exponent).toPrecision(2));
  return factor === 1 ? 'the same' : `${factor}×`;
};

/** null: nothing was varied that is a quantity. */
export function growth(scope: Scope): { element: HTMLElement; update(): void } | null {
  const { data, store } = scope;
  const paths = data.vary.flatMap((v, i) =>
    new Set(v.sizes).size > 1 && !v.sizes.includes(null) ? [i] : [],
  );
  if (paths.length === 0) return null;
  const fitted = new Set(data.fits.map((fit) => fit.metric));
  const names = scope.names.filter((name) => fitted.size === 0 || fitted.has(name));
  const name = (): string => names.find((n) => n === store.state.grow) ?? names[0];
  const by = (): number => paths.find((i) => data.vary[i].path === store.state.by) ?? paths[0];

  const metric_pick = picker(
    'metric',
    names.map((n) => [n, scope.words(n)]),
    (v) => store.set({ grow: v === names[0] ? null : v }, true),
  );
  const path_pick = picker(
    'by',
    paths.map((i) => [data.vary[i].path, scope.path_words(i)]),
    (v) => store.set({ by: v === data.vary[paths[0]].path ? null : v }, true),
  );
  const picture = s('svg', { role: 'img' });
  const holder = h('div', { class: 'plot' }, picture);
  const note = h('p', { class: 'note' });

  function draw(): void {
    const width = holder.clientWidth || 640;
    const narrow = width < 560;
    const longest = Math.max(...data.strategies.map((strategy) => strategy.name.length));
    const names_room = Math.min(width - 165, 22 + 7.6 * longest);
    const plot = { left: narrow ? 54 : 66, right: width - names_room, top: 22 };
    const bottom = HEIGHT - 44;
    const all = growth_of(scope, name(), by());
    const { values, sizes } = data.vary[by()];
    const path = scope.path_words(by());
    const known = sizes as number[];
    const X = make_ruler({
      name: '',
      values: known,
      marks: known,
      range: [plot.left, plot.right],
      apart: 60,
      whole: true,
    });
    const Y = make_ruler({
      name: name(),
      // Of those that are 0 nearly always, the rest would squeeze all others.
      values: all.flatMap(({ levels, fitted }) => [
        ...levels.flatMap((l) => (l.middle === 0 ? [0] : [l.low, l.middle, l.high])),
        ...(data.question ? [] : fitted).map((end) => end.value),
      ]),
      marks: all.map((line) => line.levels.at(-1)!.middle),
      range: [bottom, plot.top],
      apart: 26,
      whole: true,
    });
    picture.setAttribute('viewBox', `0 0 ${width} ${HEIGHT}`);
    picture.setAttribute('height', String(HEIGHT));
    picture.setAttribute(
      'aria-label',
      `${scope.words(name())} by ${path}; the table below has the slopes`,
    );
    picture.replaceChildren(...ground(X, Y, plot, bottom));
    let free = -Infinity;
    for (const [i, size] of known.entries()) {
      const x = X.at(size);
      const room = values[i].length * 6.4;
      const left = Math.min(x - room / 2, plot.right + 8 - room);
      if (place_in(data, scope.cell, by()) === i)
        picture.append(s('line', { class: 'here', x1: x, x2: x, y1: plot.top, y2: bottom }));
      if (left < free) continue;
      free = left + room + 8;
      picture.append(s('text', { class: 'tick', x: left, y: bottom + 17 }, values[i]));
    }
    picture.append(
      s('text', { class: 'axis', x: plot.right, y: HEIGHT - 6, 'text-anchor': 'end' }, `${path} →`),
      s('text', { class: 'axis', x: 0, y: 11 }, `↑ ${scope.words(name())}`),
    );
    // Beside each other, but not over the numbers of the axis.
    const apart = Math.min(4, (plot.right - plot.left) / 90);
    const ends = all.map((line, i) => draw_line(line, (i - (all.length - 1) / 2) * apart, X, Y));
    name_ends(all, ends, plot.right + 14);
  }

  /** Gives the height at which it ends, on the right. */
  function draw_line(line: Growth, aside: number, X: Ruler, Y: Ruler): number {
    const { index, levels, fitted, strategy } = line;
    const group = s('g', {
      class: scope.picked && scope.picked !== strategy ? 'growing aside' : 'growing',
      stroke: hue(index),
      'data-growing': strategy.name,
    });
    const x = (size: number): number => X.at(size) + aside;
    if (data.question) {
      // Where lines cross, the winner changes. A fit would move that place.
      const points = levels
        .toSorted((a, b) => a.size - b.size)
        .map((level) => `${x(level.size)},${Y.at(level.middle, index)}`);
      group.append(s('polyline', { class: 'fit', fill: 'none', points: points.join(' ') }));
    } else if (fitted.length) {
      const [a, b] = fitted.map((end) => [x(end.size), Y.at(end.value)]);
      group.append(s('line', { class: 'fit', x1: a[0], y1: a[1], x2: b[0], y2: b[1] }));
    }
    for (const level of levels) {
      const y = Y.at(level.middle, index);
      group.append(
        s('line', {
          x1: x(level.size),
          x2: x(level.size),
          y1: Y.at(level.low, index),
          y2: Y.at(level.high, index),
        }),
      );
      const is_out = scope.is_disqualified(strategy, level.cell);
      const mark = glyph(index, is_out ? 'broken' : 'kept', 11);
      mark.setAttribute('transform', `translate(${x(level.size)} ${y})`);
      group.append(mark);
    }
    picture.append(group);
    return Y.at(levels.at(-1)!.middle, index);
  }

  // At the right end of each, as near as there is room.
  function name_ends(all: Growth[], ends: number[], left: number): void {
    const order = ends.map((_, i) => i).sort((a, b) => ends[a] - ends[b]);
    const step = 16;
    const places = order.map((i) => ends[i]);
    for (let i = 1; i < places.length; ++i) places[i] = Math.max(places[i], places[i - 1] + step);
    const over = Math.max(0, (places.at(-1) ?? 0) - (HEIGHT - 44));
    places.forEach((_, i) => (places[i] -= over));
    for (let i = places.length - 2; i >= 0; --i)
      places[i] = Math.min(places[i], places[i + 1] - step);
    order.forEach((which, i) => {
      const { strategy, index } = all[which];
      picture.append(
        s('path', {
          class: 'lead-in',
          stroke: hue(index),
          d: `M${left - 11} ${ends[which]}L${left - 3} ${places[i]}`,
        }),
        s(
          'text',
          { class: scope.picked === strategy ? 'end picked' : 'end', x: left, y: places[i] + 4 },
          strategy.name,
        ),
      );
    });
  }

  const columns: Column<Fit>[] = [
    {
      name: data.subject,
      value: (fit) => fit.strategy,
      show: (fit) => {
        const index = data.strategies.findIndex((st) => st.name === fit.strategy);
        return h('span', {}, inline_glyph(index, 'kept'), breakable(fit.strategy));
      },
    },
    {
      name: 'effect of 10×',
      help: 'the factor by which the metric grows when the setting is 10 times as large',
      value: (fit) => fit.exponent ?? null,
      show: (fit) =>
        fit.exponent === undefined
          ? h('span', {}, 'no fit', h('small', {}, fit.refused))
          : fit.low! <= 0 && fit.high! >= 0 && times(fit.exponent) !== 'the same'
            ? h('span', {}, times(fit.exponent), h('small', {}, 'inconclusive'))
            : times(fit.exponent),
    },
    {
      name: 'exponent',
      help: 'the exponent of the fitted power law, with its 95% interval',
      value: (fit) => fit.exponent ?? null,
      show: (fit) =>
        fit.exponent === undefined
          ? ''
          : h(
              'span',
              {},
              fixed(fit.exponent),
              h('small', {}, `${fixed(fit.low!)} to ${fixed(fit.high!)}`),
            ),
    },
  ];
  const shown = (): Fit[] =>
    data.fits.filter((fit) => fit.metric === name() && fit.path === data.vary[by()].path);
  const rows = sheet(columns, shown, 1);
  new ResizeObserver(draw).observe(holder);
  return {
    element: h(
      'section',
      { 'aria-labelledby': 'growth' },
      h(
        'div',
        { class: 'bar title' },
        h('h2', { id: 'growth' }, 'How cost grows'),
        h('label', {}, 'metric ', metric_pick),
        paths.length > 1 ? h('label', {}, 'by ', path_pick) : null,
      ),
      h('div', { class: 'pair' }, h('div', {}, holder, note), rows.element),
    ),
    update() {
      metric_pick.value = name();
      path_pick.value = data.vary[by()].path;
      const others = data.vary.length > 1;
      note.textContent = `Marks are medians, vertical lines span the 10th to the 90th percentile, and sloped lines ${data.question ? 'join the medians. A crossed mark does not qualify' : 'are fits'}.${others ? ` Other settings as in ${scope.cell_words(scope.cell)}.` : ''}`;
      draw();
      rows.update(`${scope.words(name())} by ${scope.path_words(by())}, over all runs`);
    },
  };
}

function picker(
  label: string,
  options: [string, string][],
  set: (value: string) => void,
): HTMLSelectElement {
  const select = h(
    'select',
    { 'aria-label': `${label} of the chart` },
    ...options.map(([value, text]) => h('option', { value }, text)),
  );
  select.addEventListener('change', () => set(select.value));
  return select;
}

function ground(
  X: Ruler,
  Y: Ruler,
  plot: { left: number; right: number; top: number },
  bottom: number,
): SVGElement[] {
  const fields = Y.panels.flatMap((up) =>
    X.panels.map((across) =>
      s('rect', {
        class: up.kind === 'never' ? 'field never' : 'field',
        x: across.from,
        width: across.to - across.from,
        y: up.to,
        height: up.from - up.to,
        rx: 3,
      }),
    ),
  );
  const ticks = Y.ticks.flatMap(({ at, text }) => [
    s('line', { class: 'grid', x1: plot.left, x2: plot.right, y1: at, y2: at }),
    s('text', { class: 'tick', x: plot.left - 8, y: at + 4, 'text-anchor': 'end' }, text),
  ]);
  return [
    ...fields,
    s('line', { class: 'grid', x1: plot.left, x2: plot.right, y1: bottom, y2: bottom }),
    ...ticks,
  ];
}
