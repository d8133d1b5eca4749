// What a metric came to at each value of what was varied, by strategy, with the line of its fitted
// exponent. Only the numbers are here; `views/growth.ts` draws them.

import { mean } from 'd3-array';
import type { ComparisonData, Point, Strategy } from './data';
import type { Scope } from './scope';

export type Fit = ComparisonData['fits'][0];

/** At one size; null: in as many runs it never happened. */
export interface Level {
  size: number;
  cell: number;
  low: number | null;
  middle: number | null;
  high: number | null;
}

export interface Growth {
  strategy: Strategy;
  index: number;
  levels: Level[];
  /** The fitted line at the least and the greatest size; empty: there is none. */
  fitted: { size: number; value: number }[];
}

/** Which value of `path` a cell has: the last path counts fastest. */
export function place_in(data: ComparisonData, cell: number, path: number): number {
  const inner = data.vary.slice(path + 1).reduce((n, v) => n * v.values.length, 1);
  return Math.floor(cell / inner) % data.vary[path].values.length;
}

/** All values of `path`; whatever else was varied stays as in the chosen cell. */
export function growth_of(scope: Scope, metric: string, path: number): Growth[] {
  const { data, cell } = scope;
  const sizes = data.vary[path].sizes as number[];
  const place = (point: Point): number => place_in(data, point.cell, path);
  const is_in_line = (other: number): boolean =>
    data.vary.every((_, i) => i === path || place_in(data, other, i) === place_in(data, cell, i));
  const cells = [...data.cells.keys()].filter(is_in_line);
  const counts = (point: Point): boolean => !point.invalid && is_in_line(point.cell);
  return data.strategies.map((strategy, index) => {
    const points = strategy.points.filter(counts);
    const levels = sizes.map((size, i) => ({
      size,
      cell: cells[i],
      ...spread(points.filter((p) => place(p) === i).map((p) => p.metrics[metric])),
    }));
    const fit = data.fits.find(
      (f) => f.strategy === strategy.name && f.metric === metric && f.path === data.vary[path].path,
    );
    const samples = points.map((p): [number, number] => [sizes[place(p)], p.metrics[metric] ?? 0]);
    return { strategy, index, levels, fitted: line(samples, fit?.exponent) };
  });
}

/** With the slope that was fitted, through the middle of what it was fitted to. */
function line(samples: [number, number][], exponent: number | undefined): Growth['fitted'] {
  const logs = samples
    .filter(([size, value]) => size > 0 && value > 0)
    .map(([size, value]) => [Math.log(size), Math.log(value)]);
  if (exponent === undefined || logs.length === 0) return [];
  const [x, y] = [mean(logs, (l) => l[0])!, mean(logs, (l) => l[1])!];
  const sizes = logs.map((l) => l[0]);
  return [Math.min(...sizes), Math.max(...sizes)].map((size) => ({
    size: Math.exp(size),
    value: Math.exp(y + exponent * (size - x)),
  }));
}

/** By rank; what never happened counts as more than any. */
function spread(values: (number | null)[]): Omit<Level, 'size' | 'cell'> {
  const sorted = values.map((v) => v ?? Infinity).sort((a, b) => a - b);
  const rank = (share: number): number | null => {
    const value = sorted[Math.max(0, Math.ceil(share * sorted.length) - 1)] ?? Infinity;
    return value === Infinity ? null : value;
  };
  return { low: rank(0.1), middle: rank(0.5), high: rank(0.9) };
}
