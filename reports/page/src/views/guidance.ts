// Parts of a campaign's page: which fault struck in which phase of which protocol, and how random
// and guided search compare on planted bugs.

import type { CampaignData } from '../data';
import { h } from '../dom';
import { count } from '../format';
import { framed, heatmap, numeric, plain_table, titled_row } from '../table';

/** A row for each phase that a node entered, a column for each fault. */
export function strikes(data: CampaignData): HTMLElement[] {
  const note = data.guidance ? [h('p', { class: 'note' }, data.guidance)] : [];
  if (!data.strikes?.faults.length) return note;
  const { faults, entered, struck } = data.strikes;
  const grid = heatmap(
    'coverage strikes',
    'How often each fault was injected into a node in each phase',
    ['phase', ...faults],
    Object.keys(entered).map((phase) => [
      phase,
      faults.map((fault) => struck[fault]?.[phase] ?? 0),
    ]),
  );
  return [h('h2', {}, 'Faults by phase of the target node'), grid.element, ...note];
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
    const grid = plain_table(
      'searches',
      ['bug', ...numeric(titles)],
      all.filter((each) => !each.guided).map(({ bug }) => titled_row(bug, cells(bug))),
    );
    return [
      h('h2', {}, `Random and guided search, ${swarms ? 'with' : 'without'} swarm testing`),
      framed(grid, 'Median seeds and CPU time until the bug was found').element,
    ];
  });
}
