// Two strategies on the same seed, one above the other, on one scale of time and of colour.

import type { Operation, RunData } from '../data';
import type { Store } from '../state';
import type { View } from '../view';
import { h } from '../dom';
import { metric } from '../format';
import { framed, plain_table, titled_row } from '../table';
import { run_warnings } from '../incident/headline';
import { worst_of } from '../incident/lanes';
import { Legend } from '../incident/legend';
import { picture } from '../incident/picture';
import { open_read } from '../views/strip';

const METRICS = [
  'missing_reads',
  'stale_reads',
  'unavailable_reads',
  'lost_writes',
  'missing_keys',
  'stale_keys',
  'converged_after_ns',
  'repair_bytes',
  'repair_messages',
];

function figures(runs: RunData[]): HTMLElement {
  const cells = (name: string) => runs.map((run) => h('td', {}, metric(name, run.metrics[name])));
  const rows = METRICS.filter((name) => name in runs[0].metrics).map((name) =>
    titled_row(runs[0].metric_words[name], cells(name)),
  );
  const table = plain_table(null, ['metric', ...runs.map((run) => run.sync)], rows);
  return framed(table, 'Staleness and cost of each strategy with this seed').element;
}

/** `look_at` is told which of them the other views are to be of. */
export function versus(runs: RunData[], store: Store, look_at: (index: number) => void): View {
  const end = Math.max(...runs.map((run) => run.virtual_ns));
  const worst = Math.max(...runs.map(worst_of));
  const legend = new Legend();
  const strips = runs.map((run, i) => {
    const open = (read: Operation): void => {
      open_read(store, read);
      look_at(i);
    };
    return picture(run, store, open, { end, worst, legend });
  });
  const rows = runs.flatMap((run, i) => {
    const onclick = (): void => {
      store.set({ view: 'strip' }, true);
      look_at(i);
    };
    return [
      h(
        'div',
        { class: 'headline' },
        h('span', { class: `verdict ${run.verdict}` }, run.verdict),
        h('h3', {}, `sync: ${run.sync}`),
        h('p', {}, run.says),
        h('button', { type: 'button', class: 'quiet', onclick }, 'details →'),
      ),
      run_warnings(run),
      strips[i].timeline.element,
    ];
  });
  return {
    element: h(
      'section',
      { class: 'view versus', 'aria-label': 'two strategies' },
      ...rows,
      legend.element,
      figures(runs),
    ),
    timeline: strips[0].timeline,
    moments: () => runs[0].labels.map((each) => each.at),
    update: () => strips.forEach((each) => each.timeline.draw()),
  };
}
