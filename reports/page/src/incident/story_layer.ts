// Draws the story over the lanes: the failing write and its path, the symptom, and the pins of the
// cause.

import type { RunData } from '../data';
import { moment } from '../format';
import { colour } from '../theme';
import { font } from '../timeline';
import type { FaultBands } from './fault_bands';
import type { Lanes } from './lanes';
import type { LatencyPlot } from './latency_plot';
import type { Painter } from './painter';
import { end_of, type Pin, type Request, type Story } from './story';
import { write_path, type WritePath } from './write_path';

const LINE = 17;
const PIN = 8; // its radius, with a gap

export const story_height = ({ witness, symptom }: Story): number =>
  LINE * (Number(!!witness) + Number(!!symptom)) + 6;

export interface Parts {
  faults: FaultBands;
  plot: LatencyPlot;
  lanes: Lanes;
}

export class StoryLayer {
  private readonly path: WritePath;
  private readonly write_y: number;
  private readonly symptom_y: number;
  /** By the number of a pin, the first row in which the last frame has it. */
  readonly pin_rows = new Map<number, number>();

  /** `top` is that of its own rows, which lie between the clients and the nodes. */
  constructor(
    private readonly run: RunData,
    private readonly story: Story,
    private readonly parts: Parts,
    top: number,
  ) {
    this.path = write_path(run, story);
    this.write_y = top + LINE / 2;
    this.symptom_y = this.write_y + (story.witness ? LINE : 0);
  }

  draw(painter: Painter, top: number, bottom: number, picked: string | null): void {
    const { witness, symptom, violation } = this.story;
    if (!symptom) return;
    const is_shown = (at: number): boolean => painter.span(at, at) !== null;
    const { x } = painter.scale;
    if (is_shown(symptom.at)) painter.mark('symptom', x(symptom.at), top, 0, bottom - top);
    this.draw_hops(painter);
    if (symptom.request) this.draw_answer(painter, symptom.request, symptom.at);
    else if (violation?.node && is_shown(symptom.at))
      this.draw_report(painter, violation.node, symptom.at);
    for (const { node, at, has_write, is_hint, says } of this.path.stations.filter((each) =>
      is_shown(each.at),
    )) {
      const y = this.parts.lanes.bar_y(node);
      painter.mark(!has_write ? 'lost' : is_hint ? 'hint' : 'stored', x(at), y);
      painter.boxes.block(x(at) - 7, y - 6, x(at) + 7, y + 6);
      painter.tip(x(at) - 7, y - 7, 14, 14, `${this.run.hosts[node]} ${says} at ${moment(at)}`);
    }

    const pins = this.draw_pins(painter, picked);
    const style = { is_bold: true, ground: 'page' };
    // A label stands beside its mark, and beside the pins that are next to that.
    const label = (text: string, at: number, y: number, ink: string): void => {
      const near = pins.filter((pin) => pin.y === y && Math.abs(pin.x - at) < 4 * PIN);
      const after = Math.max(at, ...near.map((pin) => pin.x + 2));
      const before = Math.min(at, ...near.map((pin) => pin.x - 2));
      const all = pins.filter((pin) => pin.y === y).map((pin) => pin.x + 2);
      [after, before, Math.max(at, ...all)].some((each) =>
        painter.label_beside(text, each, y, { ...style, ink }),
      );
    };
    if (witness && is_shown(witness.invoked)) {
      const at = x(witness.invoked);
      painter.mark('request', at, this.write_y);
      painter.boxes.block(at - 6, this.write_y - 6, at + 6, this.write_y + 6);
      label(witness.text, at, this.write_y, 'accent');
    }
    if (is_shown(symptom.at)) label(symptom.says, x(symptom.at), this.symptom_y, 'bad');
    else if (symptom.at > painter.scale.to)
      label(
        `at ${moment(symptom.at)}: ${symptom.says} →`,
        painter.scale.width,
        this.symptom_y,
        'bad',
      );
    // A loss matters more than the copy before it.
    for (const { node, at, has_write, says } of this.path.stations.toSorted(
      (a, b) => +a.has_write - +b.has_write,
    )) {
      const rows = [this.parts.lanes.notes_y(node), this.parts.lanes.bar_y(node)];
      if (is_shown(at))
        rows.some((y) =>
          painter.label_beside(says, x(at), y, { ...style, ink: has_write ? 'accent' : 'bad' }),
        );
    }
  }

  private y_of(host: string): number {
    const node = this.run.nodes.findIndex((each) => each.name === host);
    return node < 0 ? this.write_y : this.parts.lanes.bar_y(node);
  }

  // A message takes a pixel or less unless the view is very close, so the arrows are bent apart.
  private draw_hops(painter: Painter): void {
    const { x } = painter.scale;
    for (const { from, to, sent, arrived, fate } of this.path.hops) {
      if (!painter.span(sent, sent) || !painter.span(arrived ?? sent, arrived ?? sent)) continue;
      const [y0, y1] = [this.y_of(from), this.y_of(to)];
      const height = y1 - y0 - Math.sign(y1 - y0) * 8;
      const width = x(arrived ?? sent) - x(sent);
      const bend = Math.max(0, 16 + Math.abs(height) / 5 - width) * (y0 === this.write_y ? -1 : 1);
      painter.mark(arrived === null ? 'lost_hop' : 'hop', x(sent), y0, width, height, bend);
      const says = `${from} sends it to ${to} at ${moment(sent)}: ${fate}`;
      painter.tip(x(sent) + (width + bend) / 2 - 8, y0 + height / 2 - 10, 16, 20, says);
    }
  }

  private draw_answer(painter: Painter, request: Request, at: number): void {
    const { plot } = this.parts;
    const { x } = painter.scale;
    if (plot.height && painter.span(request.invoked, request.invoked)) {
      const took = request.returned === null ? null : request.returned - request.invoked;
      painter.mark('request', x(request.invoked), plot.y_of(took));
    }
    if (!request.is_read || request.returned === null || !request.via || !painter.span(at, at))
      return;
    this.draw_report(painter, request.via, end_of(request));
  }

  /** An arrow from the node that shows the failure to the label of the symptom. */
  private draw_report(painter: Painter, node: string, at: number): void {
    const [x, y] = [painter.scale.x(at), this.y_of(node)];
    painter.mark('answer', x, y, 0, this.symptom_y + 6 - y, 26);
    painter.mark('request', x, y);
    painter.boxes.block(x - 7, y - 6, x + 7, y + 6);
  }

  /** The rows in which a pin is drawn. */
  private rows_of(pin: Pin): number[] {
    if (pin.nodes.length) return pin.nodes.map(this.parts.lanes.role_y);
    const band = pin.fault && this.parts.faults.middle_of(pin.fault);
    return [band ?? (pin.at === this.story.symptom?.at ? this.symptom_y : this.write_y)];
  }

  /** Pins that would overlap stand side by side in order of time, with a line to their moment. */
  private draw_pins(painter: Painter, picked: string | null): { x: number; y: number }[] {
    const { ctx, scale } = painter;
    const rows = new Map<number, Pin[]>();
    for (const pin of this.story.pins.toSorted((a, b) => a.at - b.at)) {
      if (!painter.span(pin.at, pin.at)) continue;
      for (const y of this.rows_of(pin)) rows.set(y, [...(rows.get(y) ?? []), pin]);
    }
    const placed = [...rows].flatMap(([y, pins]) => {
      const own = pins.map((pin) => scale.x(pin.at));
      const xs = spread(own, 2 * PIN + 1, scale.left, scale.width - PIN);
      return pins.map((pin, i) => ({ pin, x: xs[i], y, own: own[i] }));
    });
    this.pin_rows.clear();
    for (const { pin, x, y, own } of placed) {
      if (!this.pin_rows.has(pin.number)) this.pin_rows.set(pin.number, y);
      painter.boxes.block(x - PIN, y - 7, x + PIN, y + 7);
      painter.labels.push({ text: `#${pin.number}`, left: x - PIN, right: x + PIN, y, own });
      painter.tip(x - PIN, y - PIN, 2 * PIN, 2 * PIN, `${moment(pin.at)}: ${pin.text}`);
      painter.later(() => {
        ctx.strokeStyle = colour('flag');
        ctx.beginPath();
        ctx.moveTo(x, y + 6);
        ctx.lineTo(own, y + PIN + 3);
        ctx.lineTo(own, y + PIN + 6);
        ctx.stroke();
        if (picked === `pin-${pin.number}`) {
          ctx.fillStyle = colour('accent');
          ctx.beginPath();
          ctx.arc(x, y, PIN + 3, 0, 7);
          ctx.fill();
        }
        painter.mark('pin', x, y);
        ctx.font = font(10.5, 700);
        ctx.textAlign = 'center';
        ctx.fillStyle = colour('flag-ink');
        ctx.fillText(String(pin.number), x, y + 0.5);
      });
    }
    return placed;
  }
}

/** Moves ascending positions as little as possible, so that they are `gap` apart and in bounds. */
function spread(wanted: number[], gap: number, least: number, most: number): number[] {
  const groups: { first: number; count: number; sum: number }[] = [];
  for (const x of wanted) {
    let [count, sum] = [1, x];
    for (;;) {
      const width = (count - 1) * gap;
      const first = Math.max(least, Math.min(most - width, sum / count - width / 2));
      const last = groups.at(-1);
      if (!last || last.first + last.count * gap <= first) {
        groups.push({ first, count, sum });
        break;
      }
      groups.pop();
      [count, sum] = [count + last.count, sum + last.sum];
    }
  }
  return groups.flatMap(({ first, count }) =>
    Array.from({ length: count }, (_, i) => first + i * gap),
  );
}
