// A stacked bar for each candidate: the ledger of its cost, its recovery time, and a day of traffic.
// All conditions share one scale. Parts cannot be stacked on a logarithmic one, so there the length
// of a line gives the total, and a bar of full width its shares.

import type { Question } from '../data';
import { h } from '../dom';
import { metric } from '../format';
import { log_scale, type LogScale } from '../log_scale';
import { hue } from '../theme';

interface Bar {
  name: string;
  disqualified: boolean;
  parts: [name: string, size: number][];
  remark: string;
}
interface Group {
  condition: string;
  bars: Bar[];
}

const DAY_PARTS = ['client', 'replication', 'upkeep', 'repair'] as const;

const BYTES = 'total_day_bytes';
const TIME = 'converged_after_ns';

const total = (bar: Bar): number => bar.parts.reduce((sum, [, size]) => sum + size, 0);

function swatch(part: number, width: string): HTMLElement {
  const element = h('i');
  element.style.background = hue(part);
  element.style.width = width;
  return element;
}

function stacked_bar(bar: Bar, most: number, log: LogScale | null, unit: string): HTMLElement {
  const whole = log ? total(bar) || 1 : most;
  const segments = bar.parts.map(([, size], i) => swatch(i, `${(100 * size) / whole}%`));
  const parts = bar.parts.flatMap(([name, size]) =>
    size ? [`${name} ${metric(unit, size)}`] : [],
  );
  const mark = bar.disqualified ? h('span', { class: 'bad' }, ' × disqualified') : null;
  return h(
    'li',
    { class: bar.disqualified ? 'disqualified' : null },
    h('span', {}, h('b', {}, bar.name), ` ${metric(unit, total(bar))}`, mark),
    h(
      'div',
      { class: log ? 'with-log' : null, 'aria-hidden': 'true' },
      log?.bar(total(bar)),
      h('div', { class: 'stack' }, ...segments),
    ),
    h('span', { class: 'sub' }, parts.join(', ') + bar.remark),
  );
}

/** Null if nothing was measured. `unit` is a metric with the unit of the bars. */
function chart(id: string, title: string, groups: Group[], unit = BYTES): HTMLElement | null {
  const all = groups.flatMap(({ bars }) => bars);
  const most = Math.max(0, ...all.map(total));
  if (most === 0) return null;
  const log = log_scale(all.map(total), unit);
  const axis = (): HTMLElement | null =>
    log && h('div', { class: 'with-log' }, log.axis(), h('span', { class: 'sub' }, 'shares'));
  const keys = all[0].parts.flatMap(([name], i) =>
    all.some((bar) => bar.parts[i][1] > 0) ? [h('li', {}, swatch(i, ''), name)] : [],
  );
  const lists = groups.map(({ condition, bars }) =>
    h(
      'div',
      {},
      condition && h('h3', {}, `With ${condition}`),
      axis(),
      h('ol', {}, ...bars.map((bar) => stacked_bar(bar, most, log, unit))),
    ),
  );
  return h(
    'section',
    { class: 'recommendation daily', 'aria-labelledby': id },
    h('h2', { id }, title),
    h('ul', { class: 'legend' }, ...keys),
    h('div', { class: 'conditions' }, ...lists),
  );
}

export function daily_traffic({ traffic }: Question): HTMLElement | null {
  const groups = traffic.map(({ condition, bars }) => ({
    condition,
    bars: bars.map((day): Bar => ({
      name: day.name,
      disqualified: day.disqualified,
      parts: DAY_PARTS.map((part) => [part, day[part]]),
      remark: day.cross_zone === null ? '' : `; ${metric(BYTES, day.cross_zone)} between zones`,
    })),
  }));
  return chart('daily', 'Traffic for a day', groups);
}

export function ledgers({ ranking, ledger_title }: Question): HTMLElement | null {
  const groups = ranking.map(({ condition, candidates }) => ({
    condition: Object.values(condition).join('/'),
    bars: candidates
      .filter((each) => each.ledger)
      .map(({ name, rank, ledger }): Bar => ({
        name,
        disqualified: rank === 'disqualified',
        parts: Object.entries(ledger ?? {}).map(([key, size]) => [key.replaceAll('_', ' '), size]),
        remark: '',
      })),
  }));
  return chart('ledger', ledger_title, groups);
}

export function recovery_times({
  ranking,
  time_title,
  time_caveats,
}: Question): HTMLElement | null {
  const groups = ranking.map(({ condition, candidates }) => ({
    condition: Object.values(condition).join('/'),
    bars: candidates.flatMap(({ name, rank, time }): Bar[] => {
      if (!time) return [];
      const parts: Bar['parts'] = [
        ['detection', time.detection_ns ?? 0],
        ['waiting', time.waiting_ns],
        ['transfer', time.transfer_ns],
      ];
      const remark = time.detection_ns === null ? '; detection is unknown' : '';
      return [{ name, disqualified: rank === 'disqualified', parts, remark }];
    }),
  }));
  const element = chart('recovery', time_title ?? '', groups, TIME);
  element?.append(...(time_caveats ?? []).map((each) => h('p', { class: 'sub' }, each)));
  return element;
}
