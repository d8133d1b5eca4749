// The traffic of a day as a stacked bar for each candidate. All conditions share one scale.

import type { DailyTraffic, Question } from '../data';
import { h } from '../dom';
import { metric } from '../format';

const PARTS = ['client', 'replication', 'upkeep', 'repair'] as const;

const bytes = (count: number): string => metric('total_day_bytes', count);

function stacked_bar(day: DailyTraffic, most: number): HTMLElement {
  const segments = PARTS.map((part) => {
    const segment = h('i', { 'data-part': part });
    segment.style.width = `${(100 * day[part]) / most}%`;
    return segment;
  });
  const parts = PARTS.map((part) => `${part} ${bytes(day[part])}`).join(', ');
  const zones = day.cross_zone === null ? '' : `; ${bytes(day.cross_zone)} between zones`;
  return h(
    'li',
    {},
    h('span', {}, h('b', {}, day.name), ` ${bytes(day.total)}`),
    h('div', { class: 'stack', 'aria-hidden': 'true' }, ...segments),
    h('span', { class: 'sub' }, parts + zones),
  );
}

/** Null if no candidate's traffic was measured. */
export function daily_traffic({ traffic }: Question): HTMLElement | null {
  const most = Math.max(0, ...traffic.flatMap(({ bars }) => bars.map((day) => day.total)));
  if (most === 0) return null;
  const keys = PARTS.map((part) => h('li', {}, h('i', { 'data-part': part }), part));
  const groups = traffic.map(({ condition, bars }) =>
    h(
      'div',
      {},
      condition && h('h3', {}, `With ${condition}`),
      h('ol', {}, ...bars.map((day) => stacked_bar(day, most))),
    ),
  );
  return h(
    'section',
    { class: 'recommendation daily', 'aria-labelledby': 'daily' },
    h('h2', { id: 'daily' }, 'Traffic for a day'),
    h('ul', { class: 'legend' }, ...keys),
    h('div', { class: 'conditions' }, ...groups),
  );
}
