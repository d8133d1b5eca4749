// The decision map of a comparison: what each strategy costs by what it leaves stale. Marks are medians
// with their spread, dots are seeds. Who is chosen comes to the front with all of its seeds, so that each
// of them can be reached.

import type { Point, Strategy, Summary } from '../data';
import type { Scope } from '../scope';
import { Boxes } from '../boxes';
import { h, redraw, s } from '../dom';
import { count, metric, plural } from '../format';
import { FRONT_WORDS, glyph, inline_glyph, standing_words } from '../glyph';
import { make_ruler, type Ruler } from '../ruler';
import { hue } from '../theme';
import { Zoom, type Plot } from '../zoom';

const DOTS = 4000; // more seeds than these are drawn one in several
const NEAR = 9; // pixels between marks that hide each other
const REACH = 10; // pixels from a click to the seed that it means

interface Mark {
  strategy: Strategy;
  index: number;
  x: Summary;
  y: Summary;
  /** Where its medians are, and where it is drawn: beside what it would hide. */
  middle: [number, number];
  at: [number, number];
}

interface Dot {
  strategy: Strategy;
  index: number;
  point: Point;
  at: [number, number];
}

export interface DecisionMap {
  element: HTMLElement;
  zoom: Zoom;
  closer(factor: number): void;
  update(): void;
}

export function decision_map(scope: Scope): DecisionMap {
  const { data, store } = scope;
  const zoom = new Zoom(store);
  const picture = s('svg', { class: 'map', role: 'group', 'aria-label': 'decision map' });
  const legend = h('ul', { class: 'legend', 'aria-label': 'legend' });
  const caption = h('p', { class: 'note' });
  const holder = h('div', { class: 'wide' }, picture, legend, caption);
  let plot: Plot = { left: 0, right: 1, top: 0, bottom: 1 };
  let marks: Mark[] = [];
  let dots: Dot[] = [];

  const seen = ([x, y]: [number, number]): boolean =>
    x >= plot.left - 1 && x <= plot.right + 1 && y >= plot.top - 1 && y <= plot.bottom + 1;

  function draw(): void {
    const width = holder.clientWidth || 640;
    const narrow = width < 560;
    const height = narrow ? 400 : 480;
    plot = { left: narrow ? 54 : 66, right: width - 10, top: 22, bottom: height - 44 };
    picture.setAttribute('viewBox', `0 0 ${width} ${height}`);
    picture.setAttribute('height', String(height));
    const [X, Y] = rulers(narrow);
    place(X, Y);
    picture.replaceChildren(clip());
    ground(X, Y, height);
    const inside = s('g', { 'clip-path': 'url(#map-plot)' });
    picture.append(inside);
    inside.append(...limit_lines(X, Y));
    for (const mark of marks) inside.append(spread(mark, X, Y));
    const mine = (dot: Dot): boolean => dot.strategy === scope.picked;
    inside.append(draw_dots(dots.filter((dot) => !mine(dot))));
    draw_marks(width);
    picture.append(draw_dots(dots.filter((dot) => mine(dot) && seen(dot.at))));
    tell([X, Y]);
  }

  function rulers(narrow: boolean): [Ruler, Ruler] {
    const part = zoom.part;
    const ruler = (name: string, range: [number, number], shown: [number, number], apart: number) =>
      make_ruler({
        name,
        range,
        zoom: shown,
        apart,
        marks: data.strategies.map((st) => scope.summary(st, name)?.median ?? null),
        values: data.strategies
          .flatMap((st) => {
            const sum = scope.summary(st, name);
            const all = valid(scope.points(st)).map((p) => p.metrics[name] ?? null);
            return sum ? [...all, sum.median, sum.p10, sum.p90] : all;
          })
          .concat(scope.limits(name)),
      });
    return [
      ruler(scope.x, [plot.left, plot.right], [part[0], part[1]], narrow ? 52 : 70),
      ruler(scope.y, [plot.bottom, plot.top], [part[2], part[3]], 22),
    ];
  }

  function place(X: Ruler, Y: Ruler): void {
    marks = data.strategies.flatMap((strategy, index) => {
      const [x, y] = [scope.summary(strategy, scope.x), scope.summary(strategy, scope.y)];
      if (!x || !y || x.n + x.absent === 0) return [];
      const middle: Mark['at'] = [X.at(x.median, index), Y.at(y.median, index)];
      return [{ strategy, index, x, y, middle, at: middle }];
    });
    part(marks);
    const all = data.strategies.flatMap((strategy, index) =>
      valid(scope.points(strategy)).map((point) => ({ strategy, index, point })),
    );
    const every = Math.ceil(all.length / DOTS);
    dots = all
      .filter((dot, i) => i % every === 0 || dot.point === scope.run)
      .map((dot) => ({
        ...dot,
        at: [
          X.at(dot.point.metrics[scope.x] ?? null, dot.index),
          Y.at(dot.point.metrics[scope.y] ?? null, dot.index),
        ],
      }));
  }

  const clip = (): SVGDefsElement =>
    s(
      'defs',
      {},
      s(
        'clipPath',
        { id: 'map-plot' },
        s('rect', {
          x: plot.left - 1,
          y: plot.top - 1,
          width: plot.right - plot.left + 2,
          height: plot.bottom - plot.top + 2,
        }),
      ),
    );

  // A field for each pair of panels; what is between fields was cut out.
  function ground(X: Ruler, Y: Ruler, height: number): void {
    const fields = s('g', { 'clip-path': 'url(#map-plot)' });
    for (const across of X.panels)
      for (const up of Y.panels)
        fields.append(
          s('rect', {
            class: across.kind === 'never' || up.kind === 'never' ? 'field never' : 'field',
            x: across.from,
            y: up.to,
            width: across.to - across.from,
            height: up.from - up.to,
            rx: 3,
          }),
        );
    picture.append(fields);
    for (const { at, text } of X.ticks) {
      if (!seen([at, plot.top])) continue;
      fields.append(s('line', { class: 'grid', x1: at, x2: at, y1: plot.top, y2: plot.bottom }));
      picture.append(
        s('text', { class: 'tick', x: at, y: plot.bottom + 17, 'text-anchor': 'middle' }, text),
      );
    }
    for (const { at, text } of Y.ticks) {
      if (!seen([plot.left, at])) continue;
      fields.append(s('line', { class: 'grid', x1: plot.left, x2: plot.right, y1: at, y2: at }));
      picture.append(
        s('text', { class: 'tick', x: plot.left - 8, y: at + 4, 'text-anchor': 'end' }, text),
      );
    }
    const words = { x: plot.right, y: height - 6, 'text-anchor': 'end', class: 'axis' };
    picture.append(
      s('text', words, `${scope.words(scope.x)} →`),
      s('text', { class: 'axis', x: 0, y: 11 }, `↑ ${scope.words(scope.y)}`),
    );
  }

  function limit_lines(X: Ruler, Y: Ruler): SVGElement[] {
    const { left, right, top, bottom } = plot;
    return [
      ...scope.limits(scope.x).map((x) => ({ x1: X.at(x), x2: X.at(x), y1: top, y2: bottom })),
      ...scope.limits(scope.y).map((y) => ({ x1: left, x2: right, y1: Y.at(y), y2: Y.at(y) })),
    ].map((ends) => s('line', { class: 'limit', ...ends }));
  }

  function spread(mark: Mark, X: Ruler, Y: Ruler): SVGGElement {
    const { x, y, index, middle: at } = mark;
    const end = (ruler: Ruler, value: number | null): number => ruler.at(value, index);
    const lines = s('g', { class: 'spread', stroke: hue(index) });
    lines.append(
      s('line', { x1: end(X, x.p10), x2: end(X, x.p90), y1: at[1], y2: at[1] }),
      s('line', { x1: at[0], x2: at[0], y1: end(Y, y.p10), y2: end(Y, y.p90) }),
    );
    return lines;
  }

  function draw_dots(list: Dot[]): SVGGElement {
    const group = s('g', { class: 'seeds' });
    for (const { strategy, index, point, at } of list) {
      const chosen = point === scope.run;
      const says = `${strategy.name}, seed ${point.seed}: ${metric(scope.x, point.metrics[scope.x])}, ${metric(scope.y, point.metrics[scope.y])}`;
      group.append(
        s(
          'circle',
          {
            cx: at[0],
            cy: at[1],
            r: chosen ? 5.5 : strategy === scope.picked ? 3.4 : 2.6,
            fill: hue(index),
            class: chosen ? 'lit chosen' : strategy === scope.picked ? 'lit' : null,
            'data-seed': point.seed,
          },
          s('title', {}, says),
        ),
      );
    }
    return group;
  }

  function draw_marks(width: number): void {
    const boxes = new Boxes();
    const here = marks.filter((mark) => seen(mark.at));
    for (const { at } of here) boxes.block(at[0] - 9, at[1] - 9, at[0] + 9, at[1] + 9);
    // Its seeds lie on top of names.
    const mine = dots.filter((dot) => dot.strategy === scope.picked).slice(0, 100);
    for (const { at } of mine) boxes.block(at[0] - 3, at[1] - 3, at[0] + 3, at[1] + 3);
    const group = s('g');
    for (const mark of here) {
      const { strategy, index, at } = mark;
      const standing = scope.standing(strategy);
      const picked = strategy === scope.picked;
      const front = scope.on_front(strategy);
      const says = `${scope.label(strategy)}: ${metric(scope.x, mark.x.median)} ${scope.words(scope.x)}, ${metric(scope.y, mark.y.median)} ${scope.words(scope.y)}; ${standing_words(standing)}${front ? '; on the Pareto front' : ''}`;
      const shape = glyph(index, standing, picked ? 18 : 14);
      shape.setAttribute('transform', `translate(${at[0]} ${at[1]})`);
      group.append(
        s(
          'g',
          {
            class: `strategy${picked ? ' picked' : ''}${scope.is_disqualified(strategy) ? ' disqualified' : ''}`,
            tabindex: 0,
            role: 'button',
            'aria-label': says,
            'aria-pressed': String(picked),
            'data-strategy': strategy.name,
            'data-focus': strategy.name,
          },
          s('title', {}, says),
          ...name_beside(mark, boxes, width),
          front ? s('circle', { class: 'front', cx: at[0], cy: at[1], r: picked ? 15 : 12 }) : null,
          shape,
        ),
      );
    }
    picture.append(group);
  }

  // Beside the mark, or as near to that as there is room, with a line that leads to it.
  function name_beside(mark: Mark, boxes: Boxes, width: number): SVGElement[] {
    const { strategy, at } = mark;
    const did = [mark.x, mark.y].find((sum) => sum.median === null);
    const reached = did ? ` reached in ${did.n} of ${did.n + did.absent} runs` : '';
    const besides = scope.is_disqualified(strategy) ? ' disqualified' : reached;
    const room = strategy.name.length * 7.3 + besides.length * 6;
    const [x, y, right] = free_place(at, room, boxes, width) ?? [at[0] + 14, at[1] + 4, true];
    const text = s(
      'text',
      {
        x,
        y,
        'text-anchor': right ? 'start' : 'end',
        class: strategy.name === data.reference ? 'reference' : null,
      },
      strategy.name,
      besides ? s('tspan', { class: 'did' }, besides) : null,
    );
    if (Math.abs(y - at[1] - 4) <= 10) return [text];
    const line = { x1: at[0], y1: at[1], x2: x + (right ? -3 : 3), y2: y - 4 };
    return [s('line', { class: 'leader', ...line, stroke: hue(mark.index) }), text];
  }

  function free_place(
    at: [number, number],
    room: number,
    boxes: Boxes,
    width: number,
  ): [x: number, y: number, right: boolean] | null {
    for (let k = 0; k < 34; ++k)
      for (const right of [true, false]) {
        const y = at[1] + 4 + (k % 2 ? 1 : -1) * Math.ceil(k / 2) * 8;
        const x = at[0] + (right ? 14 : -14);
        const from = right ? x : x - room;
        if (from < plot.left - 6 || from + room > width + 2) continue;
        if (y < plot.top + 4 || y > plot.bottom - 2) continue;
        if (boxes.take(from, y - 12, from + room, y + 4)) return [x, y, right];
      }
    return null;
  }

  function tell(rulers: Ruler[]): void {
    const standings = (['kept', 'unproven', 'beside', 'broken'] as const).filter((standing) =>
      marks.some((mark) => scope.standing(mark.strategy) === standing),
    );
    legend.replaceChildren(
      ...standings.map((st) =>
        h('li', {}, inline_glyph(0, st, 'var(--muted)'), standing_words(st)),
      ),
      marks.some((mark) => scope.on_front(mark.strategy))
        ? h(
            'li',
            {},
            s(
              'svg',
              { width: 18, height: 18 },
              s('circle', { class: 'front', cx: 9, cy: 9, r: 7 }),
            ),
            FRONT_WORDS,
          )
        : '',
    );
    const shown = data.strategies.flatMap((st) => scope.points(st));
    const silent = shown.length - shown.filter((p) => !p.invalid).length;
    const away = marks.filter((mark) => !seen(mark.at)).length;
    const every = Math.ceil((shown.length - silent) / DOTS);
    const folded =
      zoom.whole && rulers.some((r) => r.panels.filter((p) => p.kind === 'values').length > 1);
    caption.textContent = [
      'Marks are medians, lines span the 10th to the 90th percentile, and each dot is a run.',
      scope.limits(scope.x).length + scope.limits(scope.y).length > 0
        ? 'A dashed line is a limit of the goal.'
        : '',
      folded ? 'Gaps in the background mark empty ranges that were removed.' : '',
      away
        ? `${data.subject === 'system' ? plural(away, 'system') : plural(away, 'strategy', 'strategies')} outside this part of the map.`
        : '',
      silent === 1 ? 'One run without a valid result is omitted.' : '',
      silent > 1 ? `${count(silent)} runs without a valid result are omitted.` : '',
      every > 1 ? `Of ${count(shown.length - silent)} runs, one in ${every} is drawn.` : '',
    ]
      .filter(Boolean)
      .join(' ');
  }

  function choose(event: Event): void {
    if (zoom.dragged) return;
    const mark = (event.target as Element).closest<SVGElement>('[data-strategy]');
    if (mark) {
      const name = mark.dataset.strategy!;
      store.set({ pick: name === store.state.pick ? null : name, seed: null }, true);
      return;
    }
    const box = picture.getBoundingClientRect();
    const { clientX, clientY } = event as MouseEvent;
    const far = ({ at }: Dot): number =>
      Math.hypot(at[0] + box.left - clientX, at[1] + box.top - clientY);
    // Who is chosen lies on top.
    const mine = dots.filter((dot) => dot.strategy === scope.picked && far(dot) < 4);
    const near = (mine.length ? mine : dots).reduce<Dot | null>(
      (best, dot) => (far(dot) < (best ? far(best) : REACH) ? dot : best),
      null,
    );
    if (near) store.set({ pick: near.strategy.name, seed: String(near.point.seed) }, true);
  }
  picture.addEventListener('click', choose);
  zoom.listen(picture, () => plot);
  new ResizeObserver(() => redraw(picture, draw)).observe(holder);

  return {
    element: holder,
    zoom,
    /** Toward who is chosen, else to where most of them are. */
    closer(factor) {
      const middle = (axis: 0 | 1): number =>
        marks.map((mark) => mark.at[axis]).sort((a, b) => a - b)[marks.length >> 1] ?? 0;
      const picked = marks.find((mark) => mark.strategy === scope.picked);
      const [x, y] = picked?.at ?? [middle(0), middle(1)];
      zoom.by(factor, seen([x, y]) ? zoom.share(x, y, plot) : undefined);
    },
    update: () => redraw(picture, draw),
  };
}

const valid = (points: Point[]): Point[] => points.filter((point) => !point.invalid);

/** Marks that would hide each other stand side by side, around where they belong. */
function part(marks: Mark[]): void {
  const left = new Set(marks);
  for (const mark of left) {
    const near = [...left].filter(
      ({ middle }) => Math.hypot(middle[0] - mark.middle[0], middle[1] - mark.middle[1]) < NEAR,
    );
    near.forEach((each, i) => {
      left.delete(each);
      each.at = [each.middle[0] + (i - (near.length - 1) / 2) * (NEAR + 5), each.middle[1]];
    });
  }
}
