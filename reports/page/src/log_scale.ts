// Lines on a logarithmic scale, for costs that differ too much for a linear one.

import { h } from './dom';
import { metric, units } from './format';

/** Up to this ratio, the shortest bar of a linear scale is still a few pixels long. */
const LINEAR_RATIO_MAX = 50;
const TICKS_MAX = 5;

export interface LogScale {
  /** A line that ends in a dot at the value. */
  bar(value: number): HTMLElement;
  axis(): HTMLElement;
}

/** Returns null if a linear scale will do. `name` is that of the metric. */
export function log_scale(values: number[], name: string): LogScale | null {
  const positive = values.filter((each) => each > 0);
  const [least, most] = [Math.min(...positive), Math.max(...positive)];
  if (positive.length === 0 || most <= LINEAR_RATIO_MAX * least) return null;
  // Every second power of 32 is a unit of bytes.
  const base = units[name] === 'bytes' ? 32 : 10;
  const power = (value: number): number => Math.log(value) / Math.log(base);
  const low = Math.floor(power(least / 1.5));
  const percent = (value: number): number => (96 * (power(value) - low)) / (power(most) - low);
  const ticks: number[] = [];
  for (let n = low; n <= power(most); n += Math.ceil((power(most) - low) / TICKS_MAX))
    ticks.push(base ** n);
  return {
    bar: (value) =>
      h('div', { class: 'log-bar' }, value > 0 && h('i', { style: `width:${percent(value)}%` })),
    axis: () =>
      h(
        'div',
        { class: 'log-axis' },
        'logarithmic scale',
        ...ticks
          .filter((tick) => percent(tick) < 85)
          .map((tick) => h('span', { style: `left:${percent(tick)}%` }, metric(name, tick))),
      ),
  };
}
