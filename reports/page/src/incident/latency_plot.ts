// The clients' operations as points, by the time of their invocation, their latency and their
// outcome. The latency axis is logarithmic. Operations without an answer have a row above it.

import type { RunData } from '../data';
import { within } from '../axis';
import { duration } from '../format';
import { colour } from '../theme';
import { font } from '../timeline';
import type { Mark } from './marks';
import type { Painter } from './painter';

const NO_ANSWER = 14; // the height of that row
const PLOT = 56;
const CELL = 3; // Points of one outcome within so many pixels are drawn once.
/** In the order of drawing. */
const OUTCOMES: [letter: string, mark: Mark][] = [
  ['o', 'ok'],
  ['f', 'failed'],
  ['n', 'unanswered'],
  ['s', 'stale'],
];

export class LatencyPlot {
  readonly height: number;
  /** For each outcome, the times of invocation in order, and the heights above `top`. */
  readonly series: { mark: Mark; times: Float64Array; ys: Float32Array }[];
  private readonly decades: [low: number, high: number];

  constructor(
    run: RunData,
    private readonly top: number,
  ) {
    const { gap_us, took_us, outcomes } = run.latencies ?? {
      gap_us: [],
      took_us: [],
      outcomes: '',
    };
    this.height = outcomes ? NO_ANSWER + PLOT + 4 : 0;
    let [least, most] = [Infinity, 1];
    for (const us of took_us) {
      if (us > 0 && us < least) least = us;
      if (us > most) most = us;
    }
    const low = Math.floor(Math.log10(Math.min(least, most) * 1e3));
    this.decades = [low, Math.max(low + 1, Math.ceil(Math.log10(most * 1e3)))];
    this.series = OUTCOMES.map(([letter, mark]) => {
      const [times, ys]: number[][] = [[], []];
      for (let i = 0, at = 0; i < outcomes.length; ++i) {
        at += gap_us[i] * 1e3;
        if (outcomes[i] !== letter) continue;
        times.push(at);
        ys.push(this.y_of(letter === 'n' ? null : took_us[i] * 1e3));
      }
      return { mark, times: Float64Array.from(times), ys: Float32Array.from(ys) };
    });
  }

  /** `took` is null without an answer. */
  y_of(took: number | null): number {
    if (took === null) return this.top + NO_ANSWER / 2;
    const [low, high] = this.decades;
    const share = Math.min(1, Math.max(0, (Math.log10(took) - low) / (high - low)));
    return this.top + NO_ANSWER + PLOT - share * (PLOT - 6);
  }

  /** Returns the number of points that it has drawn, which the size of the plot bounds. */
  draw(painter: Painter): number {
    if (this.height === 0) return 0;
    const { ctx, scale } = painter;
    const [low, high] = this.decades;
    ctx.font = font(10.5);
    ctx.textAlign = 'right';
    const rule = (text: string, y: number): void => {
      ctx.fillStyle = colour('grid');
      ctx.fillRect(scale.left, Math.round(y), scale.right - scale.left, 1);
      ctx.fillStyle = colour('muted');
      ctx.fillText(text, scale.left - 5, y, scale.left - 5);
    };
    rule('no answer', this.y_of(null));
    for (let power = low; power <= high; power += Math.ceil((high - low) / 4))
      rule(duration(10 ** power), this.y_of(10 ** power));
    let drawn = 0;
    for (const { mark, times, ys } of this.series) {
      const cell = mark === 'ok' ? CELL : 2 * CELL;
      // For each row of cells, the last column that has a point.
      const filled = new Int32Array(Math.ceil(this.height / cell) + 1).fill(-1);
      const [first, end] = within(times, scale.from, scale.to);
      // This loop runs for every operation in view, so it does its own arithmetic.
      const [{ left, from }, { top }] = [scale, this];
      const pixels_per_ns = (scale.right - left) / (scale.to - from);
      for (let i = first; i < end; ++i) {
        const x = left + (times[i] - from) * pixels_per_ns;
        const row = ((ys[i] - top) / cell) | 0;
        const column = (x / cell) | 0;
        if (filled[row] === column) continue;
        filled[row] = column;
        painter.mark(mark, x, ys[i]);
        ++drawn;
      }
    }
    return drawn;
  }
}
