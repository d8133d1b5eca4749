// Every mark of the timeline, with its meaning. The picture and the legend both paint from this
// table, so no mark can lack an entry. Marks differ in shape, and not only in colour.

import { arrow_head, hatch } from '../paint';
import { colour, heat } from '../theme';

type Context = CanvasRenderingContext2D;
/** A point is drawn in the middle of its box. `level` is from 0 to 1. */
type Paint = (ctx: Context, x: number, y: number, w: number, h: number, level: number) => void;

function box(
  fill: string | null,
  stroke: string | null = null,
  dash: number[] = [],
  width = 1,
): Paint {
  return (ctx, x, y, w, h) => {
    if (fill) {
      ctx.fillStyle = colour(fill);
      ctx.fillRect(x, y, w, h);
    }
    if (!stroke) return;
    ctx.strokeStyle = colour(stroke);
    ctx.lineWidth = width;
    ctx.setLineDash(dash);
    ctx.strokeRect(x + width / 2, y + width / 2, Math.max(0, w - width), h - width);
    ctx.setLineDash([]);
    ctx.lineWidth = 1;
  };
}

/** `path` is that of SVG, around the origin. A halo lets it stand out on any ground. */
function point(path: string, fill: string | null, stroke: string | null, has_halo = false): Paint {
  const shape = new Path2D(path);
  return (ctx, x, y, w, h) => {
    ctx.save();
    ctx.translate(x + w / 2, y + h / 2);
    if (has_halo) {
      ctx.strokeStyle = colour('page');
      ctx.lineCap = 'round';
      ctx.lineWidth = fill ? 3 : 6;
      ctx.stroke(shape);
    }
    ctx.lineWidth = has_halo ? 2.5 : 1.2;
    ctx.fillStyle = ctx.strokeStyle = colour(fill ?? stroke!);
    if (fill) ctx.fill(shape);
    else ctx.stroke(shape);
    ctx.restore();
  };
}

/** From (x, y) to (x + w, y + h), bent to the right by `bend` pixels. */
function arrow(name: string, dash: number[]): Paint {
  return (ctx, x, y, w, h, bend) => {
    const [cx, cy] = [x + w / 2 + bend, y + h / 2];
    ctx.strokeStyle = ctx.fillStyle = colour(name);
    ctx.lineWidth = 1.6;
    ctx.setLineDash(dash);
    ctx.beginPath();
    ctx.moveTo(x, y);
    ctx.quadraticCurveTo(cx, cy, x + w, y + h);
    ctx.stroke();
    ctx.setLineDash([]);
    ctx.lineWidth = 1;
    arrow_head(ctx, cx, cy, x + w, y + h, 8);
  };
}

const circle = (r: number): string =>
  `M${-r} 0a${r} ${r} 0 1 0 ${2 * r} 0a${r} ${r} 0 1 0 ${-2 * r} 0`;
const cross = (r: number): string => `M${-r} ${-r}L${r} ${r}M${r} ${-r}L${-r} ${r}`;

const TABLE = {
  cited: ['fault in the cause', box('fault', 'fault-ink', [], 1.5)],
  fault: ['other fault', box('band', 'step')],
  instant: ['fault without a duration', point('M0-6l5 6-5 6-5-6z', 'fault-ink', null)],
  ok: [
    'operation that succeeded',
    (ctx, x, y, w, h) => {
      ctx.fillStyle = colour('faint');
      ctx.fillRect(x + w / 2 - 1.25, y + h / 2 - 1.25, 2.5, 2.5);
    },
  ],
  failed: ['refused', point(cross(3), null, 'fault-ink')],
  unanswered: ['no answer', point('M-3-3h6v6h-6z', null, 'bad')],
  stale: ['stale read', point('M0-5l5 9h-10z', 'bad', null)],
  up: ['up', box('calm')],
  behind: [
    'has stale or missing keys',
    (ctx, x, y, w, h, level) => {
      ctx.fillStyle = heat(level);
      ctx.fillRect(x, y, w, h);
      ctx.fillStyle = colour('bad');
      ctx.fillRect(x, y, w, 2);
    },
  ],
  down: ['down', hatch],
  evicted: ['not a member', box(null, 'ink', [2, 2], 1.5)],
  syncing: ['repairing', box(null, 'accent', [6, 2], 1.5)],
  lie: ['claims to be repaired, but is not', box(null, 'ink', [], 2)],
  leads: ['leads', box('leader-soft', 'leader')],
  deposed: ['wrongly believes that it leads', box('bad-soft', 'bad', [4, 2], 1.5)],
  rival: ['one of several that claim to lead', box('bad-soft', 'bad', [4, 2], 1.5)],
  cut: ['cut off by the network', box(null, 'fault-ink', [8, 4], 2)],
  impaired: [
    'impaired by a fault',
    (ctx, x, y, w, h) => {
      ctx.fillStyle = colour('fault-ink');
      for (const edge of [x, x + w - 1.5]) ctx.fillRect(edge, y + h / 2 - 4, 1.5, 8);
      ctx.fillRect(x, y + h / 2 - 0.75, w, 1.5);
    },
  ],
  hop: ['path of the operation', arrow('accent', [])],
  lost_hop: ['the write does not arrive', arrow('bad', [4, 3])],
  answer: ['this node shows the failure', arrow('bad', [])],
  request: ['event in the cause', point(circle(4.5), null, 'ink', true)],
  stored: ['has the write', point(circle(4.5), 'accent', null, true)],
  hint: ['keeps the write as a hint', point('M-4-4h8v8h-8z', 'accent', null, true)],
  lost: ['lacks or loses the write', point(cross(4.5), null, 'bad', true)],
  symptom: ['symptom', (ctx, x, y, w, h) => box('bad')(ctx, x + w / 2 - 0.75, y, 1.5, h, 0)],
  pin: ['link of the cause', point(circle(7), 'flag', null)],
  overview: [
    'whole run: faults, operations and the view',
    (ctx, x, y, w, h) => {
      box('accent-soft', 'accent')(ctx, x, y, w, h, 0);
      box('fault-ink')(ctx, x + 3, y + 3, w - 6, 3, 0);
      box('faint')(ctx, x + 3, y + h - 5, w - 6, 2, 0);
    },
  ],
  step: ['step of the scenario', box('flag')],
  cursor: ['cursor', (ctx, x, y, w, h) => box('accent')(ctx, x + w / 2 - 0.75, y, 1.5, h, 0)],
} satisfies Record<string, [string, Paint]>;

export type Mark = keyof typeof TABLE;
export const MARKS: Record<Mark, [says: string, paint: Paint]> = TABLE;
export const ARROWS: Mark[] = ['hop', 'lost_hop', 'answer'];
