// Every metric of every strategy in every cell as a table: medians, percentiles, or differences to the reference.

import type { Outcome, Strategy, Summary } from '../data';
import type { Scope } from '../scope';
import { segmented } from '../controls';
import { interval_words, signed } from '../differences';
import { breakable, h } from '../dom';
import { metric, plural } from '../format';
import { FRONT_WORDS, inline_glyph } from '../glyph';
import { sheet, type Column } from '../table';

type Figure = 'median' | 'p10' | 'p90' | 'p99' | 'difference';

const TITLES: Record<Figure, string> = {
  median: 'Medians',
  p10: '10th percentiles',
  p90: '90th percentiles',
  p99: '99th percentiles',
  difference: 'Median differences, paired by seed, with 95% intervals,',
};

interface Row {
  strategy: Strategy;
  cell: number;
}

const PROMISES: Record<Exclude<Outcome['promises'], 'broken'>, string> = {
  none: 'none',
  unchecked: 'unchecked',
  kept: 'held',
  unknown: 'unknown',
};

export function figures(scope: Scope): { element: HTMLElement; update(): void } {
  const { data, store } = scope;
  const figure = (): Figure => {
    const { figure: name } = store.state;
    return name !== null && name in TITLES ? (name as Figure) : 'median';
  };
  const pick = segmented<Figure>(
    'show',
    [
      ['median', 'median', 'half of the runs are below it'],
      ['p10', '10th', '10% of the runs are below it'],
      ['p90', '90th', '90% of the runs are below it'],
      ['p99', '99th', '99% of the runs are below it'],
      ['difference', 'difference', `from ${data.reference}, for the same seed`],
    ],
    figure,
    (name) => store.set({ figure: name === 'median' ? null : name }, true),
    store,
  );

  const sort_by = (sum: Summary | undefined): number | null => {
    const value = sum?.[figure()] ?? null;
    return value === 'inf' ? Infinity : value === '-inf' ? -Infinity : value;
  };
  function show({ strategy, cell }: Row, name: string): string | Node {
    const sum = scope.summary(strategy, name, cell);
    if (!sum) return '';
    if (figure() !== 'difference') return metric(name, sum[figure()] as number | null);
    if (sum.difference === null) return strategy.name === data.reference ? '·' : '';
    if (sum.same) return 'same';
    return h('span', {}, signed(name, sum.difference), h('small', {}, interval_words(name, sum)));
  }
  const held = (n: number, yes: string, tone: string | null): string | Node =>
    n === 0 ? yes : h('span', { class: tone }, `failed in ${plural(n, 'run')}`);
  const broken = ({ strategy, cell }: Row) => scope.runs_broken(strategy, cell);
  const columns: Column<Row>[] = [
    {
      name: data.subject,
      value: (row) => row.strategy.name,
      show: ({ strategy, cell }) =>
        h(
          'span',
          { class: data.question ? 'unbroken' : null },
          inline_glyph(data.strategies.indexOf(strategy), scope.standing(strategy, cell)),
          h(
            'span',
            {},
            breakable(strategy.name),
            scope.is_disqualified(strategy, cell) &&
              h('small', { class: 'standing' }, ' (disqualified)'),
          ),
          // Without a question, conditions are whole paths, which are too wide for a column.
          data.cells.length > 1 && !data.question
            ? h('div', { class: 'sub' }, breakable(data.cells[cell]))
            : null,
        ),
    },
    {
      name: 'condition',
      value: (row) => row.cell,
      show: (row) => breakable(scope.cell_words(row.cell)),
    },
    {
      name: 'seeds',
      number: true,
      value: (row) => scope.outcome(row.strategy, row.cell).seeds ?? data.seeds,
    },
    {
      name: data.subject === 'system' ? 'checks' : 'guarantees',
      help: 'runs that violated a guaranteed invariant',
      value: (row) => broken(row).promised,
      show(row) {
        const { promises } = scope.outcome(row.strategy, row.cell);
        return held(broken(row).promised, promises === 'broken' ? '' : PROMISES[promises], 'bad');
      },
    },
    {
      name: 'other checks',
      help: 'runs that violated an invariant that is not guaranteed',
      value: (row) => broken(row).beside,
      show: (row) =>
        held(
          broken(row).beside,
          scope.outcome(row.strategy, row.cell).invalid ? 'unknown' : 'passed',
          null,
        ),
    },
    {
      name: 'front',
      help: FRONT_WORDS,
      value: (row) => (scope.on_front(row.strategy, row.cell) ? 'yes' : ''),
    },
    ...data.metrics.map(({ name, help }): Column<Row> => ({
      name: scope.words(name),
      help,
      number: true,
      value: (row) => sort_by(scope.summary(row.strategy, name, row.cell)),
      show: (row) => show(row, name),
    })),
  ];
  // Systems of others promise what the file checks, and no more.
  const hidden = data.subject === 'strategy' ? [] : ['other checks', 'front'];
  if (data.cells.length === 1 || !data.question) hidden.push('condition');
  if (!data.question?.raced) hidden.push('seeds');
  const rows = sheet(
    columns.filter((each) => !hidden.includes(each.name)),
    () => data.strategies.flatMap((strategy) => data.cells.map((_, cell) => ({ strategy, cell }))),
  );
  return {
    element: h(
      'section',
      { 'aria-labelledby': 'figures' },
      h('div', { class: 'bar title' }, h('h2', { id: 'figures' }, 'All metrics'), pick.element),
      rows.element,
    ),
    update() {
      pick.update();
      rows.update(
        `${TITLES[figure()]} over ${data.question?.raced ? 'the seeds of each row' : plural(data.seeds, 'seed')}${data.cells.length > 1 ? ', for each configuration' : ''}`,
      );
    },
  };
}
