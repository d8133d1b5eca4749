// How many copies were stale or missing over time: a strip a strategy, on one axis of time and one scale,
// so that a rejoin is seen and not only read.

import { scaleLinear, scaleSqrt } from 'd3-scale';
import { area, curveStepAfter } from 'd3-shape';
import type { Outcome, Strategy } from '../data';
import type { Scope } from '../scope';
import { h, s } from '../dom';
import { count, duration, moment } from '../format';
import { inline_glyph } from '../glyph';
import { hue } from '../theme';

const ROW = 38;

export interface Curves {
  element: HTMLElement;
  /** By so many slots; false: the keys are not for it. */
  step(way: number): boolean;
  update(): void;
}

export function curves(scope: Scope): Curves | null {
  const { data, store } = scope;
  const sum = ({ cells }: Strategy): number =>
    cells.flatMap(({ curve }) => curve.copies).reduce((a, b) => a + b, 0);
  const list = data.strategies
    .filter(({ cells }) => cells.some(({ curve }) => curve.copies.length > 0))
    .sort((a, b) => sum(a) - sum(b));
  if (list.length === 0) return null;
  let { most, slot, start, end } = extent(list.map((strategy) => scope.outcome(strategy)));

  const rows = list.map((strategy) => {
    const index = data.strategies.indexOf(strategy);
    const mark = h('span');
    const value = h('span', { class: 'value' });
    const picture = s('svg', { class: 'strip', height: ROW, 'aria-hidden': 'true' });
    const element = h('li', {}, h('span', {}, mark, strategy.name), value, picture);
    return { strategy, index, mark, value, picture, element };
  });
  const foot = s('svg', { class: 'strip', height: 24, 'aria-hidden': 'true' });
  const plot = h(
    'ol',
    {
      class: 'strips',
      tabindex: 0,
      'aria-label': 'stale or missing copies over time; arrows move the cursor',
    },
    ...rows.map((row) => row.element),
    foot,
  );
  const note = h('p', { class: 'note', role: 'status' });
  let hovered: number | null = null;
  let x = scaleLinear([start, end], [0, 1]);

  function draw(): void {
    ({ most, slot, start, end } = extent(list.map((strategy) => scope.outcome(strategy))));
    const width = foot.clientWidth || 640;
    x = scaleLinear([start, end], [1, width - 16]);
    const ticks = x.ticks(width < 500 ? 4 : 8);
    const at = hovered ?? store.state.cursor;
    for (const row of rows) {
      row.picture.setAttribute('viewBox', `0 0 ${width} ${ROW}`);
      row.picture.replaceChildren(
        ...ticks.map((t) => s('line', { class: 'grid', x1: x(t), x2: x(t), y1: 0, y2: ROW })),
        strip(row.strategy, row.index),
      );
      if (at !== null && at >= start && at <= end)
        row.picture.append(s('line', { class: 'cursor', x1: x(at), x2: x(at), y1: 0, y2: ROW }));
    }
    foot.setAttribute('viewBox', `0 0 ${width} 24`);
    foot.replaceChildren(
      ...ticks.map((t) =>
        s(
          'text',
          { class: 'tick', x: Math.max(12, x(t)), y: 15, 'text-anchor': 'middle' },
          duration(t),
        ),
      ),
    );
    tell(at);
  }

  // By the root, so that a few copies are seen beside many.
  function strip(strategy: Strategy, index: number): SVGGElement {
    const { curve } = scope.outcome(strategy);
    const y = scaleSqrt([0, most], [ROW - 2, 6]);
    const clip = (t: number): number => x(Math.max(start, Math.min(end, t)));
    return s(
      'g',
      { class: scope.picked && scope.picked !== strategy ? 'curve aside' : 'curve' },
      s('line', { class: 'base', x1: 0, x2: x(end), y1: ROW - 1.5, y2: ROW - 1.5 }),
      s('path', {
        fill: hue(index),
        d: area<number>(
          (_, i) => clip(i * curve.slot_ns),
          ROW - 2,
          (copies) => y(copies),
        ).curve(curveStepAfter)([...curve.copies, curve.copies.at(-1) ?? 0]),
      }),
    );
  }

  function tell(at: number | null): void {
    for (const { strategy, index, mark, value, element } of rows) {
      const { curve, peak } = scope.outcome(strategy);
      value.textContent =
        at === null
          ? `up to ${count(peak)}`
          : average(curve.copies[Math.floor(at / curve.slot_ns)]);
      mark.replaceChildren(inline_glyph(index, scope.standing(strategy)));
      element.classList.toggle('picked', scope.picked === strategy);
    }
    const text = [
      at === null ? '' : `At ${moment(at, slot)}.`,
      `Each point is an average over ${duration(slot)}, and the median of the runs${scope.where()}. The scale is a square root.`,
      at === null
        ? 'Averaging flattens short spikes; “up to” is the maximum at any moment of any run.'
        : '',
      at === null ? 'Hover, or click and press ← or →, to see the values at one time.' : '',
    ].join(' ');
    if (note.textContent !== text.trim()) note.textContent = text.trim();
  }

  const time_at = (event: MouseEvent): number =>
    Math.max(start, Math.min(end, x.invert(event.clientX - foot.getBoundingClientRect().left)));
  plot.addEventListener('pointermove', (event) => {
    hovered = time_at(event);
    draw();
  });
  plot.addEventListener('pointerleave', () => {
    hovered = null;
    draw();
  });
  plot.addEventListener('click', (event) => store.set({ cursor: Math.round(time_at(event)) }));
  new ResizeObserver(draw).observe(plot);

  return {
    element: h(
      'section',
      { 'aria-labelledby': 'curves' },
      h('h2', { id: 'curves' }, 'Stale or missing copies over time'),
      plot,
      note,
    ),
    step(way) {
      if (document.activeElement !== plot) return false;
      const now = store.state.cursor ?? (way > 0 ? start - slot : end);
      hovered = null;
      store.set({ cursor: Math.max(start, Math.min(end - slot, now + way * slot)) });
      return true;
    },
    update: draw,
  };
}

/** Of one condition: on the axes of a six-hour outage, one of five minutes would be invisible. */
function extent(all: Outcome[]): { most: number; slot: number; start: number; end: number } {
  const most = Math.max(...all.map(({ curve }) => Math.max(0, ...curve.copies))) || 1;
  const [start, end] = eventful(all);
  return { most, slot: Math.min(...all.map(({ curve }) => curve.slot_ns)), start, end };
}

/** undefined: the runs have ended. */
function average(copies: number | undefined): string {
  if (copies === undefined) return 'ended';
  if (copies > 0 && copies < 0.05) return '< 0.1';
  return count(copies >= 10 ? Math.round(copies) : Math.round(copies * 10) / 10);
}

/** From just before the first copy was stale until nothing changes any more. */
function eventful(list: Outcome[]): [number, number] {
  const times = list.flatMap(({ curve: { slot_ns, copies } }) =>
    copies.flatMap((n, i) => (n !== (copies[i - 1] ?? 0) ? [i * slot_ns] : [])),
  );
  const whole = Math.max(...list.map(({ curve }) => curve.slot_ns * curve.copies.length));
  if (times.length === 0) return [0, whole];
  const [first, last] = [Math.min(...times), Math.max(...times)];
  const room = Math.max((last - first) * 0.06, list[0].curve.slot_ns * 2);
  return [Math.max(0, first - room), Math.min(whole, last + 2 * room)];
}
