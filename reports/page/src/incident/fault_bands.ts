// The faults, as bands above the lanes. Those that the cause names come first, and shade the
// picture.

import type { Fault, RunData } from '../data';
import { moment } from '../format';
import { colour } from '../theme';
import type { Painter } from './painter';
import type { Story } from './story';

const ROW = 19;
const ROWS_MAX = 5;

export class FaultBands {
  readonly height: number;
  private readonly rows: number;
  private readonly faults: Fault[];
  private middles = new Map<Fault, number>();
  /** The faults in view for which the last frame had no room. */
  omitted = 0;

  constructor(
    run: RunData,
    private readonly story: Story,
    private readonly top: number,
  ) {
    // Faults in the cause get room first, then those that were active during the failing operation.
    const at = story.witness?.invoked ?? -1;
    const rank = (each: Fault): number =>
      story.faults.has(each) ? 0 : each.from <= at && at <= each.to ? 1 : 2;
    this.faults = (run.faults ?? []).toSorted((a, b) => rank(a) - rank(b));
    const [from, to] = story.period ?? [0, run.virtual_ns];
    const in_period = this.faults.filter((each) => each.from <= to && each.to >= from).length;
    this.rows = Math.min(ROWS_MAX, in_period || this.faults.length);
    this.height = this.rows * ROW;
  }

  middle_of(fault: Fault): number | undefined {
    return this.middles.get(fault);
  }

  /** `bottom` is where the shading ends. */
  draw(painter: Painter, bottom: number): void {
    const { scale, ctx } = painter;
    const taken: [number, number][][] = Array.from({ length: this.rows }, () => []);
    const take = (left: number, right: number): number => {
      const row = taken.findIndex((all) => all.every(([a, b]) => b + 2 < left || right + 2 < a));
      taken[row]?.push([left, right]);
      return row;
    };
    this.middles = new Map();
    this.omitted = 0;
    for (const fault of this.faults) {
      const span = painter.span(fault.from, fault.to);
      if (!span) continue;
      const is_cited = this.story.faults.has(fault);
      const is_instant = fault.from === fault.to;
      const [left, right] = is_instant
        ? [span[0] - 5, span[0] + 5]
        : [span[0], Math.max(span[1], span[0] + 3)];
      const style = { ink: is_cited ? 'ink' : 'muted', is_bold: is_cited };
      // The pin of the cause lies at the start of its band.
      const indent = this.story.pins.some((pin) => pin.fault === fault) ? 18 : 2;
      const room = Math.max(
        right - left - indent,
        scale.width - right - indent,
        left - scale.left - 4,
      );
      const text = painter.shortened(fault.what, room, style);
      const width = painter.width(text, style);
      const after = Math.max(right + 2, left + indent);
      const start =
        width + indent <= right - left
          ? left + indent
          : after + width <= scale.width
            ? after
            : left - width - 2;
      let row = take(Math.min(left, start), Math.max(right, start + width));
      const is_labelled = row >= 0;
      if (!is_labelled) row = take(left, right);
      if (row < 0) {
        ++this.omitted;
        continue;
      }
      const y = this.top + row * ROW;
      this.middles.set(fault, y + ROW / 2 - 1);
      if (is_cited) {
        ctx.fillStyle = colour('fault-shade');
        ctx.fillRect(span[0], y, Math.max(1.5, span[1] - span[0]), bottom - y);
      }
      painter.later(() => {
        painter.mark(
          is_instant ? 'instant' : is_cited ? 'cited' : 'fault',
          left,
          y,
          right - left,
          ROW - 2,
        );
      });
      if (is_labelled) painter.label(text, [start], y + ROW / 2 - 1, style);
      const when = is_instant
        ? `at ${moment(fault.from)}`
        : `${moment(fault.from)} to ${moment(fault.to)}`;
      painter.tip(left, y, right - left, ROW, `${fault.what}, ${when} (step ${fault.label})`);
    }
  }
}
