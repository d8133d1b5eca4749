// Facts in the space-time diagram: a row of dots a host, and a line through all of them for a fault. What
// matters is always drawn, with its name at its own dot; of the rest one dot for some pixels, however many
// there are.

import type { RunData } from './data';
import type { Shown } from './shown';
import type { Boxes } from './boxes';
import { within } from './axis';
import { is_up } from './condition';
import { grave, short_name, weight } from './facts';
import { colour } from './theme';
import { font, type Scale } from './timeline';

const APART = 3; // pixels between dots without a name
const NAMES = 400;

export interface Mark {
  /** -1: the world. */
  host: number;
  x: number;
  kind: string;
  name: string;
}

export interface Rows {
  /** The middle of the dots of a host; of -1, that of the names of faults. */
  y(host: number): number;
  top: number;
  bottom: number;
}

/** Draws them all; gives those that have a name, and how many lie on others. */
export function draw_facts(
  ctx: CanvasRenderingContext2D,
  run: RunData,
  shown: Shown,
  scale: Scale,
  rows: Rows,
): { marks: Mark[]; covered: number } {
  let covered = 0;
  ctx.fillStyle = colour('faint');
  shown.quiet.forEach((times, host) => {
    let [at, end] = within(times, scale.from, scale.to);
    while (at < end) {
      const x = scale.x(times[at]);
      dot(ctx, x, rows.y(host), 1.8);
      const [next] = within(times, scale.t(x + APART), Infinity);
      const after = Math.min(end, Math.max(at + 1, next));
      covered += after - at - 1;
      at = after;
    }
  });

  // Of those on one pixel the one that matters most.
  const { at, host, kind, text } = run.facts;
  const best = new Map<number, number>();
  const [low, high] = within(shown.marked_at, scale.from, scale.to);
  const weights = run.fact_kinds.map(weight);
  for (let n = low; n < high; ++n) {
    const i = shown.marked[n];
    const place = Math.round(scale.x(at[i])) * (run.hosts.length + 1) + host[i] + 1;
    const other = best.get(place);
    if (other === undefined || weights[kind[i]] < weights[kind[other]]) best.set(place, i);
  }
  covered += high - low - best.size;
  const marks = Array.from(best.values(), (i) => ({
    host: host[i],
    x: scale.x(at[i]),
    kind: run.fact_kinds[kind[i]],
    name: short_name(run.fact_kinds[kind[i]], run.strings[text[i]]) ?? '',
  }));
  for (const mark of marks) draw_mark(ctx, mark, rows);
  return { marks, covered };
}

function draw_mark(ctx: CanvasRenderingContext2D, { host, x, kind }: Mark, rows: Rows): void {
  if (host >= 0) {
    ctx.fillStyle = colour(grave(kind) ? 'bad' : 'ink');
    dot(ctx, x, rows.y(host), 3.2);
    return;
  }
  ctx.strokeStyle = colour('bad');
  ctx.globalAlpha = 0.5;
  ctx.setLineDash(kind === 'FaultEnded' ? [2, 4] : []);
  ctx.beginPath();
  ctx.moveTo(Math.round(x) + 0.5, rows.top);
  ctx.lineTo(Math.round(x) + 0.5, rows.bottom);
  ctx.stroke();
  ctx.setLineDash([]);
  ctx.globalAlpha = 1;
}

function dot(ctx: CanvasRenderingContext2D, x: number, y: number, radius: number): void {
  ctx.beginPath();
  ctx.arc(x, y, radius, 0, 7);
  ctx.fill();
}

/** What matters most is named first; a name lies on no other dot that has one. Gives what was named. */
export function name_facts(
  ctx: CanvasRenderingContext2D,
  run: RunData,
  marks: Mark[],
  scale: Scale,
  rows: Rows,
  boxes: Boxes,
): Mark[] {
  const named: Mark[] = [];
  const order = [...marks].sort((a, b) => weight(a.kind) - weight(b.kind) || a.x - b.x);
  for (const { host, x } of order.slice(0, 4 * NAMES))
    if (host >= 0) boxes.block(x - 3, rows.y(host) - 3, x + 3, rows.y(host) + 3);
  ctx.font = font(11, 500);
  ctx.textAlign = 'left';
  for (const mark of order.slice(0, NAMES)) {
    const { host, x, name, kind } = mark;
    // One name for dots that touch.
    if (named.some((other) => other.host === host && Math.abs(other.x - x) < 7)) continue;
    const y = rows.y(host);
    const room = ctx.measureText(name).width;
    const gap = host < 0 ? 4 : 7;
    for (const left of [x + gap, x - room - gap]) {
      if (left < scale.left - 2 || left + room > scale.right + 10) continue;
      // Before its dot a name would say that it happened while the host was down.
      if (left < x && is_down(run, host, scale.t(x - gap))) continue;
      if (!boxes.take(left - 2, y - 7, left + room + 2, y + 7)) continue;
      ctx.fillStyle = colour(host < 0 ? 'page' : 'band');
      ctx.fillRect(left - 2, y - 7, room + 4, 14);
      ctx.fillStyle = colour(grave(kind) ? 'bad' : 'ink');
      ctx.fillText(name, left, y + 0.5);
      named.push(mark);
      break;
    }
  }
  return named;
}

function is_down(run: RunData, host: number, at: number): boolean {
  const span = run.nodes[host]?.spans.find((each) => each.from <= at && at < each.to);
  return span !== undefined && !is_up(span);
}
