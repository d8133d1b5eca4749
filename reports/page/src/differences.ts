// A paired difference in words and as a picture: a median with its 95% interval, around no difference.

import { scaleLinear } from 'd3-scale';
import type { Difference, Metric, Summary } from './data';
import { s } from './dom';
import { metric } from './format';

/** Pairs that it takes for an interval; fewer only have a median. */
export const PAIRS = 6;

/** A number and its unit stay on one line. */
export function signed(name: string, value: Difference): string {
  if (value === null) return '';
  if (value === 'inf') return 'never';
  if (value === '-inf') return 'reference: never';
  const sign = value > 0 ? '+' : value < 0 ? '−' : '';
  return `${sign}${metric(name, Math.abs(value))}`.replace(' ', '\u00a0');
}

export type Tone = 'better' | 'worse' | 'other' | 'open';

/** `open`: it tells nothing, or there is nothing to tell. */
export function tone(sum: Summary, better: Metric['better']): Tone {
  if (sum.inconclusive || sum.same || sum.low === null || sum.difference === 0) return 'open';
  if (!better || sum.difference === null) return 'other';
  return number(sum.difference) < 0 === (better === 'less') ? 'better' : 'worse';
}

/** The interval in words, or why there is none. */
export function interval_words(name: string, sum: Summary): string {
  if (sum.same) return 'in every run';
  if (sum.low === null || sum.high === null) return `${sum.pairs} pairs, too few for an interval`;
  if (sum.low === 'inf') return 'reached only by the reference';
  if (sum.high === '-inf') return 'reached only by this one';
  const ends = `${signed(name, sum.low)} to ${signed(name, sum.high)}`;
  return sum.inconclusive ? `${ends}: inconclusive` : ends;
}

const number = (value: Exclude<Difference, null>): number =>
  value === 'inf' ? Infinity : value === '-inf' ? -Infinity : value;

/** Each metric has its own unit, so each picture its own scale. What is endless points out of it. */
export function interval(sum: Summary): SVGSVGElement {
  const values = [sum.low, sum.difference, sum.high].map((v) => (v === null ? null : number(v)));
  const most = Math.max(
    0,
    ...values.flatMap((v) => (v === null || !isFinite(v) ? [] : [Math.abs(v)])),
  );
  const scale = scaleLinear([-(most || 1), most || 1], [12, 108]);
  const at = (v: number): number => (isFinite(v) ? scale(v) : v > 0 ? 114 : 6);
  const [low, middle, high] = values;
  const picture = s(
    'svg',
    { class: 'interval', viewBox: '0 0 120 18', 'aria-hidden': 'true' },
    s('line', { class: 'zero', x1: 60, x2: 60, y1: 1, y2: 17 }),
  );
  if (low !== null && high !== null)
    picture.append(s('line', { class: 'run', x1: at(low), x2: at(high), y1: 9, y2: 9 }));
  if (middle === null) return picture;
  const way = middle > 0 ? 1 : -1;
  picture.append(
    isFinite(middle)
      ? s('circle', { cx: at(middle), cy: 9, r: 4 })
      : s('path', { class: 'beyond', d: `M${at(middle) - 5 * way} 4l${6 * way} 5l${-6 * way} 5z` }),
  );
  return picture;
}
