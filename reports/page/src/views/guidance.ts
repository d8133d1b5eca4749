// Parts of a campaign's page: which fault struck in which phase of which protocol, and how random
// and guided search compare on planted bugs.

import type { CampaignData } from '../data';
import { h } from '../dom';
import { count, plural } from '../format';
import { framed } from '../table';

function table(name: string, titles: string[], rows: [string, HTMLElement[]][]): HTMLTableElement {
  const head = titles.map((t, i) => h('th', { scope: 'col', class: i ? 'number' : '' }, t));
  const body = rows.map(([t, cells]) => h('tr', {}, h('th', { scope: 'row' }, t), ...cells));
  return h('table', { class: name }, h('thead', {}, h('tr', {}, ...head)), h('tbody', {}, ...body));
}

/** A row for each phase that a node entered, a column for each fault. */
export function strikes(data: CampaignData): HTMLElement[] {
  const note = data.guidance ? [h('p', { class: 'note' }, data.guidance)] : [];
  if (!data.strikes?.faults.length) return note;
  const { faults, entered, struck } = data.strikes;
  const phases = Object.keys(entered);
  const counts = phases.map((phase) => faults.map((fault) => struck[fault]?.[phase] ?? 0));
  const most = Math.max(1, ...counts.flat());
  const never = counts.flat().filter((n) => n === 0).length;
  const cell = (n: number): HTMLElement => {
    const step = n ? String(Math.floor((Math.log1p(n) / Math.log1p(most)) * 4.999)) : 'none';
    return h('td', { class: 'number', 'data-step': step }, n ? count(n) : 'never');
  };
  const grid = table(
    'coverage strikes',
    ['phase', ...faults],
    phases.map((phase, i) => [phase, counts[i].map(cell)]),
  );
  const caption = `How often each fault struck a node in each phase${never ? `; ${plural(never, 'combination')} never came up` : ''}`;
  return [h('h2', {}, 'Faults by phase of their victim'), framed(grid, caption).element, ...note];
}

/** A table for each setting of swarms that was hunted with. */
export function searches(data: CampaignData): HTMLElement[] {
  return [true, false].flatMap((swarms) => {
    const all = (data.searches ?? []).filter((each) => each.swarms === swarms);
    if (!all.length) return [];
    const cells = (bug: string): HTMLElement[] =>
      all
        .filter((each) => each.bug === bug)
        .flatMap((each) => {
          const more = 2 * each.found < each.of ? '> ' : '';
          return [
            `${each.found}/${each.of}`,
            more + count(each.median),
            `${more}${each.seconds.toFixed(2)} s`,
          ];
        })
        .map((text) => h('td', { class: 'number' }, text));
    const titles = ['random', 'guided'].flatMap((how) =>
      ['found', 'seeds', 'time'].map((what) => `${how}: ${what}`),
    );
    const grid = table(
      'searches',
      ['bug', ...titles],
      all.filter((each) => !each.guided).map(({ bug }) => [bug, cells(bug)]),
    );
    return [
      h('h2', {}, `Random and guided search, ${swarms ? 'with' : 'without'} swarms`),
      framed(grid, 'Median seeds and processor time until the bug was found').element,
    ];
  });
}
