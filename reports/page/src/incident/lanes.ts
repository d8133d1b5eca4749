// A lane for each node. Its top row has the node's role, its bar the node's condition, and its
// bottom row the faults that single it out.

import type { NodeSpan, RunData } from '../data';
import { behind, by_end, describe, is_up, span_at } from '../condition';
import { count, moment } from '../format';
import { row_name } from '../paint';
import { separations, type Separation } from './cuts';
import { reign_at, type Leaders } from './leaders';
import type { Mark } from './marks';
import type { Painter } from './painter';
import type { Story } from './story';

const ROLE = 15;
const BAR = 18;
const NOTES = 16;
const LAG_PIXELS_MIN = 2;
const USUAL_LAG_MAX = 10; // keys

/** The most keys that a node was behind; 1 at least. */
export const worst_of = (run: RunData): number =>
  Math.max(1, ...run.nodes.map((n) => n.spans.reduce((m, span) => Math.max(m, behind(span)), 0)));

const outline_of = (span: NodeSpan): Mark | null =>
  span.state === 'evicted' || span.state === 'syncing'
    ? span.state
    : is_up(span) && span.claims && behind(span)
      ? 'lie'
      : null;

/** Joins neighbours in view that `group` puts together. */
function* stretches<T>(spans: NodeSpan[], from: number, to: number, group: (span: NodeSpan) => T) {
  for (let i = by_end(spans, from); i < spans.length && spans[i].from <= to; ++i) {
    const [first, kind] = [i, group(spans[i])];
    while (i + 1 < spans.length && spans[i + 1].from <= to && group(spans[i + 1]) === kind) ++i;
    yield { kind, first, last: i, from: spans[first].from, to: spans[i].to };
  }
}

export class Lanes {
  readonly height: number;
  private readonly pitch: number;
  private readonly separations: Separation[];

  constructor(
    private readonly run: RunData,
    private readonly story: Story,
    private readonly top: number,
    private readonly worst: number,
  ) {
    this.pitch = ROLE + BAR + NOTES + (run.nodes.length > 5 ? 1 : 8);
    this.height = this.pitch * run.nodes.length;
    this.separations = separations(run);
  }

  /** The middles of the three rows of a lane. */
  role_y = (node: number): number => this.top + node * this.pitch + ROLE / 2;
  bar_y = (node: number): number => this.role_y(node) + (ROLE + BAR) / 2;
  notes_y = (node: number): number => this.bar_y(node) + (BAR + NOTES) / 2;

  draw(painter: Painter, leaders: Leaders): void {
    this.run.nodes.forEach(({ name, spans }, node) => {
      row_name(painter.ctx, name, this.bar_y(node), painter.scale.left - 6);
      this.bar(painter, spans, this.bar_y(node) - BAR / 2);
    });
    for (const { node, from, to, is_deposed } of leaders.reigns) {
      const span = painter.span(from, to);
      if (span)
        painter.mark(
          is_deposed ? leaders.wrong_mark : 'leads',
          span[0],
          this.role_y(node) - ROLE / 2,
          span[1] - span[0],
          ROLE,
        );
    }
    for (const { node, from, to } of this.separations) {
      const span = painter.span(from, to);
      const height = ROLE + BAR + NOTES + 2;
      if (span)
        painter.mark('cut', span[0], this.role_y(node) - ROLE / 2 - 2, span[1] - span[0], height);
    }
    for (const { node, span } of this.impairments(painter))
      painter.mark('impaired', span[0], this.notes_y(node), Math.max(3, span[1] - span[0]));
  }

  /** These labels have whole periods to choose from, so they come after those of single events. */
  label(painter: Painter, leaders: Leaders): void {
    for (const { node, from, to, is_deposed } of leaders.reigns) {
      const span = painter.span(from, to);
      const still = leaders.is_of_partition ? [`still believes that it ${leaders.says}`] : [];
      const texts = is_deposed
        ? [...still, leaders.wrongly, leaders.wrong_mark]
        : [leaders.says, 'leads'];
      const style = { ink: is_deposed ? 'bad' : 'ink', is_bold: is_deposed };
      if (span) painter.label_within(texts, ...span, this.role_y(node), style);
    }
    const style = { ink: 'fault-ink', is_bold: true, ground: 'page' };
    for (const { node, from, to, says } of this.separations) {
      const span = painter.span(from, to);
      if (span)
        painter.label_within(
          [says, 'cut off'],
          span[0] + 2,
          span[1],
          this.notes_y(node) - 1,
          style,
        );
    }
    for (const { node, span, name } of this.impairments(painter)) {
      if (!painter.label_within([name], span[0] + 6, span[1], this.notes_y(node), style))
        painter.label_beside(name, span[1], this.notes_y(node), style);
    }
    this.run.nodes.forEach(({ spans }, node) => this.label_bar(painter, spans, this.bar_y(node)));
  }

  /**
   * The lasting faults of the cause that single out a node, unless its lane shows them otherwise.
   */
  private *impairments(painter: Painter) {
    for (const fault of this.story.faults) {
      const span = painter.span(fault.from, fault.to);
      if (
        !span ||
        fault.from === fault.to ||
        fault.stops_nodes ||
        fault.nodes.length > Math.max(1, this.run.nodeCount - 1)
      )
        continue;
      for (const name of fault.nodes) {
        const node = this.run.hosts.indexOf(name);
        const condition = span_at(this.run.nodes[node].spans, fault.from);
        const is_cut = this.separations.some((each) => each.from === fault.from);
        if (condition && is_up(condition) && !is_cut) yield { node, span, name: fault.fault };
      }
    }
  }

  /** Every write leaves some replica behind for a moment, which shows only in a view that close. */
  private lagging(painter: Painter, spans: NodeSpan[]): Set<NodeSpan> {
    const { from, to, x } = painter.scale;
    // A merged span has the worst of its moments, so under load a slight lag would seem to last.
    const usual = this.run.hidden.spans ? Math.min(USUAL_LAG_MAX, this.worst / 10) : 0;
    const all = [...stretches(spans, from, to, (span) => is_up(span) && behind(span) > usual)];
    const lasting = all.filter((each) => each.kind && x(each.to) - x(each.from) >= LAG_PIXELS_MIN);
    return new Set(lasting.flatMap((each) => spans.slice(each.first, each.last + 1)));
  }

  private bar(painter: Painter, spans: NodeSpan[], y: number): void {
    const { from, to } = painter.scale;
    for (const each of stretches(spans, from, to, is_up)) {
      const [left, right] = painter.span(each.from, each.to)!;
      painter.mark(each.kind ? 'up' : 'down', left, y, right - left, BAR);
    }
    // Each pixel shows the worst of the spans that fall on it.
    let [painted, level_there] = [-1, 0];
    for (const span of this.lagging(painter, spans)) {
      const level = behind(span) / this.worst;
      const [left, right] = painter.span(span.from, span.to)!;
      const start = Math.max(Math.floor(left), level > level_there ? 0 : painted);
      const end = Math.max(Math.floor(left) + 1, Math.ceil(right));
      if (end <= start) continue;
      painter.mark('behind', start, y, end - start, BAR, level);
      [painted, level_there] = [end, level];
    }
    for (const each of stretches(spans, from, to, outline_of)) {
      const [left, right] = painter.span(each.from, each.to)!;
      if (each.kind && right - left >= 3) painter.mark(each.kind, left, y, right - left, BAR);
    }
  }

  private label_bar(painter: Painter, spans: NodeSpan[], y: number): void {
    const { from, to } = painter.scale;
    const lagging = this.lagging(painter, spans);
    for (const each of stretches(spans, from, to, (span) => `${span.state} ${lagging.has(span)}`)) {
      const [left, right] = painter.span(each.from, each.to)!;
      if (right - left < 36) continue;
      const [least, most] = [{ ...spans[each.first] }, { ...spans[each.first] }];
      for (const span of spans.slice(each.first, each.last + 1)) {
        for (const name of ['keys', 'stale', 'missing'] as const) {
          least[name] = Math.min(least[name], span[name]);
          most[name] = Math.max(most[name], span[name]);
        }
      }
      const is_behind = lagging.has(spans[each.first]);
      if (!is_behind) most.stale = most.missing = 0;
      const brief = !is_up(most)
        ? ['down']
        : most.state === 'evicted'
          ? ['not a member', 'evicted']
          : is_behind
            ? [
                `${behind(least) === behind(most) ? '' : 'up to '}${count(behind(most))} ${most.stale ? 'behind' : 'missing'}`,
                'behind',
              ]
            : [];
      const style = is_behind ? { is_bold: true, ground: 'page' } : {};
      painter.label_within([describe(least, most), ...brief], left + 2, right, y, style);
    }
  }

  tip(y: number, at: number, leaders: Leaders): string | null {
    const node = Math.floor((y - this.top) / this.pitch);
    const span = this.run.nodes[node] && span_at(this.run.nodes[node].spans, at);
    if (!span) return null;
    const reign = reign_at(leaders, node, at);
    const parts = [
      describe(span),
      reign && (reign.is_deposed ? leaders.wrongly : leaders.says),
      this.separations.find((each) => each.node === node && each.from <= at && at < each.to)?.says,
      outline_of(span) === 'lie' && 'claims to be repaired, but is not',
    ];
    return `${this.run.nodes[node].name} at ${moment(at)}: ${parts.filter(Boolean).join('; ')}`;
  }
}
