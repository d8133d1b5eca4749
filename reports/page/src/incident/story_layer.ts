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
import { end_of, type Request, type Story } from './story';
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
    for (const { node, at, has_write, says } of this.path.stations.filter((each) =>
      is_shown(each.at),
    )) {
      const y = this.parts.lanes.bar_y(node);
      painter.mark(has_write ? 'stored' : 'lost', x(at), y);
      painter.boxes.block(x(at) - 7, y - 6, x(at) + 7, y + 6);
      painter.tip(x(at) - 7, y - 7, 14, 14, `${this.run.hosts[node]} ${says} at ${moment(at)}`);
    }

    const style = { is_bold: true, ground: 'page' };
    if (witness && is_shown(witness.invoked)) {
      const at = x(witness.invoked);
      painter.mark('request', at, this.write_y);
      painter.label_beside(witness.text, at, this.write_y, { ...style, ink: 'accent' });
      painter.boxes.block(at - 6, this.write_y - 6, at + 6, this.write_y + 6);
    }
    if (is_shown(symptom.at))
      painter.label_beside(symptom.says, x(symptom.at), this.symptom_y, { ...style, ink: 'bad' });
    this.draw_pins(painter, picked);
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

  private draw_pins(painter: Painter, picked: string | null): void {
    const { ctx, scale } = painter;
    const { faults, lanes } = this.parts;
    for (const pin of this.story.pins) {
      const span = painter.span(pin.at, pin.at);
      if (!span) continue;
      const band = pin.fault && faults.middle_of(pin.fault);
      const client_y = pin.at === this.story.symptom?.at ? this.symptom_y : this.write_y;
      const on_lane = (node: number): number[] => {
        const copy =
          pin.is_of_copies &&
          this.path.stations.find((each) => each.node === node && each.has_write);
        return [copy ? scale.x(copy.at) : span[0], lanes.role_y(node)];
      };
      for (const [own, row] of pin.nodes.length
        ? pin.nodes.map(on_lane)
        : [[span[0], band ?? client_y]]) {
        // Pins of one moment stand side by side. If a label fills their row, they move above it.
        const places = [row, row - LINE, row - 2 * LINE].flatMap((y) =>
          [0, 1, 2, -1, -2, 3, -3, 4, -4].map((n) => [
            own + (band ? PIN : 0) + (2 * PIN + 1) * n,
            y,
          ]),
        );
        const place = places.find(
          ([x, y]) =>
            x + PIN >= scale.left &&
            x + PIN <= scale.width &&
            painter.boxes.take(x - PIN, y - 7, x + PIN, y + 7),
        );
        if (!place) continue;
        const [x, y] = place;
        painter.labels.push({ text: `#${pin.number}`, left: x - PIN, right: x + PIN, y });
        painter.tip(x - PIN, y - PIN, 2 * PIN, 2 * PIN, pin.text);
        painter.later(() => {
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
    }
  }
}
