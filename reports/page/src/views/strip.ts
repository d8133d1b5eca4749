// The staleness strip: a row a node, coloured by how many of its keys are stale or missing, with the
// reads that it answered below. What is wrong, where, and for how long, at a glance.

import type { NodeSpan, Operation, RunData } from '../data';
import type { Store } from '../state';
import type { View } from '../view';
import { linear } from '../axis';
import { answer, behind, by_end, describe, is_up, span_at, type Condition } from '../condition';
import { h, s } from '../dom';
import { count, moment, sentence } from '../format';
import { hatch, row_name } from '../paint';
import { colour, heat } from '../theme';
import { Timeline, TOP, font, type Scale } from '../timeline';
import { step_table } from './steps';

const ROW = 58;
const BAR = 30;
const TOUCHABLE = 300; // stale reads that get an element each; more are only drawn

const is_read = (op: Operation): boolean => op.kind.includes('read');
const brief = (span: Condition): string =>
  !is_up(span) ? 'down' : behind(span) ? `${behind(span)} behind` : '';

/** The most keys that a node was behind; 1 at least. */
export const worst_of = (run: RunData): number =>
  Math.max(1, ...run.nodes.map((n) => n.spans.reduce((m, span) => Math.max(m, behind(span)), 0)));

/** Of a run that is drawn beside another: the scales that both have, and who is told when one of
 *  its reads is opened. */
export interface Beside {
  end: number;
  worst: number;
  opened(): void;
}

export const strip = (run: RunData, store: Store, beside?: Beside): View => {
  const worst = beside?.worst ?? worst_of(run);
  const reads = run.nodes.map((node) =>
    run.operations
      .filter((op) => is_read(op) && op.via === node.name)
      .sort((a, b) => a.invoked - b.invoked),
  );
  const wrong = run.operations.filter((op) => is_read(op) && op.stale);

  const open = (op: Operation): void => {
    store.set(
      { view: 'key', key: op.key, cursor: op.returned ?? op.invoked, from: null, to: null },
      true,
    );
    beside?.opened();
  };

  function bar(ctx: CanvasRenderingContext2D, scale: Scale, spans: NodeSpan[], y: number): void {
    // Spans narrower than a pixel are drawn as the worst that falls on it.
    let column = -1;
    let share = 0;
    const flush = (): void => {
      if (column < 0) return;
      ctx.fillStyle = heat(share);
      ctx.fillRect(column, y, 1, BAR);
      column = -1;
    };
    for (let i = by_end(spans, scale.from); i < spans.length && spans[i].from <= scale.to; ++i) {
      const span = spans[i];
      const x = Math.max(scale.left, scale.x(span.from));
      const end = Math.min(scale.right, scale.x(span.to));
      if (end - x < 1) {
        const at = Math.floor(x);
        if (at !== column) {
          flush();
          column = at;
          share = 0;
        }
        share = Math.max(share, is_up(span) ? behind(span) / worst : 0);
        continue;
      }
      // Whole pixels: between two that are covered in part, the ground would shine through.
      const first = Math.floor(x) + Number(column === Math.floor(x));
      const wide = Math.ceil(end) - first;
      flush();
      if (is_up(span)) {
        ctx.fillStyle = heat(behind(span) / worst);
        ctx.fillRect(first, y, wide, BAR);
        if (span.state === 'syncing') {
          ctx.fillStyle = colour('accent');
          ctx.fillRect(first, y + BAR - 3, wide, 3);
        }
      } else hatch(ctx, x, y, end - x, BAR);
      if (span.leader) {
        ctx.fillStyle = colour('leader');
        ctx.fillRect(first, y - 4, wide, 2);
      }
      ctx.font = font(12, behind(span) ? 600 : 400);
      ctx.fillStyle = behind(span) / worst > 0.3 && is_up(span) ? colour('on-heat') : colour('ink');
      const room = end - x - 14;
      const text = [describe(span), brief(span)].find((t) => ctx.measureText(t).width <= room);
      if (text) ctx.fillText(text, x + 8, y + BAR / 2 + 0.5);
    }
    flush();
    outline(ctx, scale, spans, y);
  }

  // One outline around all that is claimed without a break; a heavy one where the claim is false.
  function outline(
    ctx: CanvasRenderingContext2D,
    scale: Scale,
    spans: NodeSpan[],
    y: number,
  ): void {
    for (let i = by_end(spans, scale.from); i < spans.length && spans[i].from <= scale.to; ++i) {
      if (!spans[i].claims) continue;
      const first = i;
      const is_false = behind(spans[i]) > 0;
      while (i + 1 < spans.length && spans[i + 1].claims && behind(spans[i + 1]) > 0 === is_false)
        ++i;
      const x = Math.max(scale.left, scale.x(spans[first].from));
      const end = Math.min(scale.right, scale.x(spans[i].to));
      if (end - x < 3) continue;
      ctx.strokeStyle = colour(is_false ? 'ink' : 'claim');
      ctx.lineWidth = is_false ? 2 : 1;
      ctx.strokeRect(
        x + ctx.lineWidth / 2,
        y + ctx.lineWidth / 2,
        end - x - ctx.lineWidth,
        BAR - ctx.lineWidth,
      );
      ctx.lineWidth = 1;
    }
  }

  function ticks(
    ctx: CanvasRenderingContext2D,
    svg: SVGSVGElement,
    scale: Scale,
    list: Operation[],
    y: number,
  ): void {
    const seen = list.filter(
      (op) => op.invoked <= scale.to && (op.returned ?? op.invoked) >= scale.from,
    );
    const stale = seen.filter((op) => op.stale);
    ctx.fillStyle = colour('muted');
    for (const op of seen)
      if (!op.stale) ctx.fillRect(scale.x(op.returned ?? op.invoked) - 0.75, y + BAR + 4, 1.5, 8);
    ctx.fillStyle = colour('bad');
    if (stale.length > TOUCHABLE) {
      for (const op of stale)
        ctx.fillRect(scale.x(op.returned ?? op.invoked) - 1, y + BAR + 4, 2, 10);
      return;
    }
    for (const op of stale) {
      const x = Math.min(scale.right, scale.x(op.returned ?? op.invoked));
      const says = `stale read: ${op.via} returned ${answer(op)} for ${op.key} at ${moment(op.returned ?? op.invoked)}`;
      const mark = s(
        'g',
        {
          class: 'stale-read',
          'data-hit': op.id,
          'data-focus': op.id,
          tabindex: 0,
          role: 'button',
          'aria-label': `${says}; show the history of the key`,
        },
        s('title', {}, says),
        s('rect', { x: x - 14, y: y + BAR - 2, width: 28, height: 26, fill: 'transparent' }),
        s('path', { d: `M${x} ${y + BAR + 2}l5.5 10h-11z` }),
      );
      mark.addEventListener('click', () => open(op));
      svg.append(mark);
    }
    // Its one stale read, or its one read of all, has room for words.
    const [op, another] = stale.length ? stale : seen;
    if (!op || another) return;
    const x = scale.x(op.returned ?? op.invoked);
    const text = `read ${op.key}: ${op.stale || op.value === null ? answer(op) : 'found'}`;
    ctx.font = font(11, 600);
    ctx.fillStyle = colour(op.stale ? 'bad' : op.value === null ? 'muted' : 'good');
    const left = x - 10 - ctx.measureText(text).width;
    ctx.fillText(text, left < 0 ? x + 10 : left, y + BAR + 10);
  }

  const timeline = new Timeline({
    store,
    labels: run.labels,
    end: beside?.end ?? run.virtual_ns,
    name: 'staleness of each node over time',
    axis: () => linear,
    height: () => TOP + 10 + ROW * run.nodes.length,
    gutter: (width) => (width < 600 ? 58 : 92),
    draw(ctx, svg, scale) {
      run.nodes.forEach((node, i) => {
        const y = TOP + 10 + i * ROW;
        row_name(ctx, node.name, y + BAR / 2, scale.left - 6);
        bar(ctx, scale, node.spans, y);
        ticks(ctx, svg, scale, reads[i], y);
      });
    },
    hover(x, y, scale) {
      const row = Math.floor((y - TOP - 10) / ROW);
      if (x < scale.left || row < 0 || row >= run.nodes.length) return null;
      const at = scale.t(x);
      const span = span_at(run.nodes[row].spans, at);
      if (!span) return null;
      const claim = !span.claims
        ? ''
        : behind(span)
          ? '; claims to be repaired, but is not'
          : '; repaired';
      return `${run.nodes[row].name} at ${moment(at)}: ${describe(span)}${span.leader ? ', leader' : ''}${claim}`;
    },
  });

  const shows_keys = run.nodes.some((node) => node.spans.some((span) => span.keys >= 0));
  const swatch = (of: string, says: string): HTMLElement =>
    h('li', {}, h('i', { class: `swatch ${of}` }), says);
  const legend = h(
    'ul',
    { class: 'legend', 'aria-label': 'legend' },
    swatch('calm', shows_keys ? 'has all its keys, up to date' : 'up'),
    ...(shows_keys ? [swatch('ramp', `has stale or missing keys (at most ${worst})`)] : []),
    swatch('down', 'down'),
    ...(shows_keys ? [swatch('lie', 'claims to be repaired, but is not')] : []),
    swatch('lead', 'leader'),
    swatch('read', 'stale read'),
  );

  const list = h('ol', { class: 'wrong' });
  for (const op of wrong.slice(0, 50)) {
    const button = h(
      'button',
      { type: 'button', class: 'card' },
      h('strong', {}, `${op.via ?? 'a node'} returned ${answer(op)} for ${op.key}`),
      h(
        'span',
        { class: 'when' },
        `${op.label ? `${op.label}, ` : ''}${moment(op.returned ?? op.invoked)}`,
      ),
      h('span', { class: 'why' }, sentence(op.why)),
      h('span', { class: 'go' }, `history of ${op.key} →`),
    );
    button.addEventListener('click', () => open(op));
    list.append(h('li', {}, button));
  }
  const rest = wrong.length - Math.min(50, wrong.length);

  const now = h('p', { class: 'now', role: 'status' });
  const element = h(
    'section',
    { class: 'view', 'aria-label': 'staleness' },
    timeline.element,
    legend,
    run.hidden.spans
      ? h(
          'p',
          { class: 'note' },
          `${count(run.hidden.spans)} changes were too short to draw. Adjacent changes are merged, and the worst state is shown.`,
        )
      : null,
    now,
    wrong.length
      ? h(
          'h2',
          {},
          `Stale reads: ${count(wrong.length)}${run.hidden.operations ? '' : ` of ${count(run.operations.filter(is_read).length)}`}`,
        )
      : null,
    wrong.length ? list : null,
    rest > 0
      ? h('p', { class: 'note' }, `${rest} more are marked in the timeline, but not listed here.`)
      : null,
    h('h2', {}, 'Step by step'),
    step_table(run, store),
  );

  return {
    element,
    timeline,
    moments: () => [
      ...run.labels.map((l) => l.at),
      ...wrong.map((op) => op.returned ?? op.invoked),
    ],
    update() {
      timeline.draw();
      const at = store.state.cursor;
      now.replaceChildren();
      if (at === null)
        now.append('Click the timeline, or press ← or →, to see every node at one moment.');
      else {
        now.append(h('b', {}, moment(at)));
        for (const node of run.nodes) {
          const span = span_at(node.spans, at);
          if (span)
            now.append(
              h('span', { class: behind(span) ? 'bad' : null }, `${node.name}: ${describe(span)}`),
            );
        }
      }
    },
  };
};
