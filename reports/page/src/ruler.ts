// A logarithmic axis made of panels. Zero has no logarithm, and what never happened has no value: both
// stand apart, in a band each. A stretch in which nothing lies is cut out, so that what lies close
// together gets the room. Values are never negative.

import { ticks as round_ticks } from 'd3-array';
import { metric, units } from './format';

export interface Panel {
  kind: 'zero' | 'values' | 'never';
  /** Values; 0 for the bands. */
  low: number;
  high: number;
  /** Pixels; `from` is where the axis begins, which is below for one that goes up. */
  from: number;
  to: number;
}

export interface Ruler {
  panels: Panel[];
  ticks: { at: number; text: string }[];
  /** `slot` keeps those apart that share a band: there, places measure nothing. */
  at(value: number | null, slot?: number): number;
}

export interface RulerOptions {
  /** The metric, for units. */
  name: string;
  /** All that is drawn; null: it never happened. */
  values: (number | null)[];
  /** What matters most, and so gets the most room: a median for each slot. */
  marks: (number | null)[];
  range: [number, number];
  /** The part of it that is shown, as shares. */
  zoom?: [number, number];
  /** Pixels from tick to tick. */
  apart: number;
  /** Keep what is empty. */
  whole?: boolean;
}

const GUTTER = 10;
const SLOT = 17; // pixels for each mark in a band
const WIDE = 0.3; // decades without anything that are cut out, if they are a share of the whole, too
const SHARE = 0.14;

export function make_ruler(o: RulerOptions): Ruler {
  const length = Math.abs(o.range[1] - o.range[0]);
  const toward = Math.sign(o.range[1] - o.range[0]);
  const [z0, z1] = o.zoom ?? [0, 1];
  const screen = (px: number): number =>
    o.range[0] + (toward * (px - z0 * length)) / Math.max(1e-6, z1 - z0);

  const positive = o.values.filter((v) => v !== null && v > 0) as number[];
  const stretches = cut(Float64Array.from(positive).sort(), o.whole ?? false);
  const bands = { zero: slots(o, (v) => v !== null && v <= 0), never: slots(o, (v) => v === null) };
  const band = (name: 'zero' | 'never'): number =>
    bands[name] ? Math.min(length * 0.3, Math.max(2, bands[name].length + 0.6) * SLOT) : 0;
  const pieces = stretches.length + Number(!!bands.zero) + Number(!!bands.never);
  const room = length - band('zero') - band('never') - GUTTER * (pieces - 1);
  const widths = share_out(stretches, o.marks, room);

  const panels: Panel[] = [];
  let px = 0;
  const add = (kind: Panel['kind'], width: number, low = 0, high = 0): void => {
    panels.push({ kind, low, high, from: screen(px), to: screen(px + width) });
    px += width + GUTTER;
  };
  if (bands.zero) add('zero', band('zero'));
  stretches.forEach(([low, high], i) => add('values', widths[i], low, high));
  if (bands.never) add('never', band('never'));

  const in_band = (kind: 'zero' | 'never', slot?: number): number => {
    const panel = panels.find((p) => p.kind === kind)!;
    const order = slot === undefined ? -1 : (bands[kind]?.indexOf(slot) ?? -1);
    const share = order < 0 ? 0.5 : (order + 0.5) / bands[kind]!.length;
    return panel.from + share * (panel.to - panel.from);
  };
  const at = (value: number | null, slot?: number): number => {
    if (value === null) return in_band('never', slot);
    if (value <= 0) return in_band('zero', slot);
    const filled = panels.filter((p) => p.kind === 'values');
    const panel = filled.find((p) => value <= p.high * (1 + 1e-9));
    // What is beyond, or was cut out, stands at the edge.
    if (!panel) return filled.at(-1)!.to;
    if (value < panel.low) return panel.from - (toward * GUTTER) / 2;
    const share = Math.log(value / panel.low) / Math.log(panel.high / panel.low);
    return panel.from + share * (panel.to - panel.from);
  };
  const ticks = panels.flatMap((panel) => ticks_of(panel, o));
  return { panels, at, ticks: legible(ticks, toward > 0) };
}

/** Leaves out the ticks whose text would touch that of an earlier one. */
export function legible(ticks: Ruler['ticks'], is_horizontal = true): Ruler['ticks'] {
  const half = ({ text }: { text: string }): number => (is_horizontal ? 3.5 * text.length + 3 : 7);
  const out: Ruler['ticks'] = [];
  for (const tick of ticks)
    if (out.every((each) => Math.abs(each.at - tick.at) >= half(each) + half(tick))) out.push(tick);
  return out;
}

/** The slots whose mark lies in a band; null: nothing lies there at all. */
function slots(o: RulerOptions, is_in: (v: number | null) => boolean): number[] | null {
  const of_marks = o.marks.flatMap((v, slot) => (is_in(v) ? [slot] : []));
  return of_marks.length || o.values.some(is_in) ? of_marks : null;
}

/** From the least to the most, without the widest gaps; a little more on each side. */
function cut(sorted: Float64Array, whole: boolean): [number, number][] {
  if (sorted.length === 0) return [];
  const total = Math.log10(sorted.at(-1)! / sorted[0]);
  const wide = whole ? Infinity : Math.max(WIDE, SHARE * total);
  const out: [number, number][] = [[sorted[0], sorted[0]]];
  for (const value of sorted) {
    const last = out.at(-1)!;
    if (Math.log10(value / last[1]) > wide) out.push([value, value]);
    else last[1] = value;
  }
  return out.map(([low, high]) => {
    const pad = Math.max(1.02, (high / low) ** 0.06);
    return [low / pad, high * pad];
  });
}

/** Room by how many marks lie in each stretch, and by how long it is. */
function share_out(
  stretches: [number, number][],
  marks: (number | null)[],
  room: number,
): number[] {
  const least = Math.min(46, room / Math.max(1, stretches.length));
  const spans = stretches.map(([low, high]) => Math.log(high / low));
  const counts = stretches.map(
    ([low, high]) => marks.filter((v) => v !== null && v >= low && v <= high).length,
  );
  const sum = (list: number[]): number => list.reduce((a, b) => a + b, 0) || 1;
  const rest = room - least * stretches.length;
  return stretches.map(
    (_, i) => least + rest * (0.35 * (spans[i] / sum(spans)) + 0.65 * (counts[i] / sum(counts))),
  );
}

function ticks_of(panel: Panel, o: RulerOptions): Ruler['ticks'] {
  const middle = (panel.from + panel.to) / 2;
  if (panel.kind === 'never') return [{ at: middle, text: 'never' }];
  if (panel.kind === 'zero') return [{ at: middle, text: metric(o.name, 0) }];
  const per = (panel.to - panel.from) / Math.log(panel.high / panel.low);
  const place = (v: number): number => panel.from + per * Math.log(v / panel.low);
  // Zoomed in, most of a panel is outside; only what is seen needs numbers.
  const seen = (px: number): number => panel.low * Math.exp((px - panel.from) / per);
  const toward = Math.sign(o.range[1] - o.range[0]);
  const inside = (px: number): number =>
    toward * Math.max(toward * o.range[0], Math.min(toward * o.range[1], toward * px));
  const [low, high] = [seen(inside(panel.from)), seen(inside(panel.to))];
  if (!(high > low)) return [];
  for (const values of candidates(o.name, low, high)) {
    const places = values.map(place);
    if (places.length && places.every((px, i) => !i || Math.abs(px - places[i - 1]) >= o.apart))
      return places.map((px, i) => ({ at: px, text: metric(o.name, values[i]) }));
  }
  return [];
}

/** Round values in the unit that they are shown in, from many to few. */
function* candidates(name: string, low: number, high: number): Generator<number[]> {
  const is_bytes = units[name] === 'bytes';
  const unit = is_bytes ? 1024 ** Math.floor(Math.log(high) / Math.log(1024)) : 1;
  const scale = units[name] === 'ns' && high >= 120e9 ? 60e9 : Math.max(1, unit);
  const even = (n: number): number[] =>
    round_ticks(low / scale, high / scale, n)
      .map((v) => v * scale)
      .filter((v) => v > 0);
  if (high / low < 8) for (const n of [8, 6, 5, 4, 3, 2, 1]) yield even(n);
  for (const base of is_bytes ? [2, 4, 16, 64, 1024] : [10, 100, 1000]) {
    const out: number[] = [];
    const first = Math.ceil(Math.log(low / scale) / Math.log(base) - 1e-9);
    for (let v = base ** first * scale; v <= high; v *= base) out.push(v);
    yield out;
  }
  for (const n of [4, 2, 1]) yield even(n).slice(-1);
}
