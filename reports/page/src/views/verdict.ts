// What a comparison came to: pass or fail and why, what the scenario asked for with what it got, and what
// changed since an earlier comparison.

import type { ComparisonData } from '../data';
import type { Scope } from '../scope';
import { signed } from '../differences';
import { breakable, h } from '../dom';
import { count, metric, plural } from '../format';
import { sheet, type Column } from '../table';

type Threshold = ComparisonData['thresholds'][0];
type Figure = NonNullable<ComparisonData['baseline']>['figures'][0];
interface Part {
  element: HTMLElement;
  update(): void;
}

/** Under the name of the scenario. */
export function verdict_head(data: ComparisonData): HTMLElement {
  const missed = data.thresholds.filter((t) => !t.held).length;
  const met = data.thresholds.length - missed;
  return h(
    'div',
    { class: 'outcome' },
    data.about ? h('p', { class: 'about' }, data.about) : null,
    data.reasons.length
      ? h(
          'div',
          { class: data.verdict === 'fail' ? 'finding' : 'finding calm' },
          h('b', {}, data.verdict === 'fail' ? 'Why it failed' : 'Notes'),
          h('ul', {}, ...data.reasons.map((reason) => h('li', {}, reason))),
        )
      : null,
    ...(data.not_exercised ?? []).map((sentence) => h('p', { class: 'finding' }, sentence)),
    data.stopped
      ? h(
          'p',
          { class: 'stopped' },
          h('b', {}, 'Stopped early: '),
          `${data.stopped}. It ran ${count(data.seeds)} of the ${count(data.seeds_asked)} requested seeds.`,
        )
      : null,
    data.thresholds.length && !missed
      ? h(
          'p',
          { class: 'good' },
          `✓ ${met === 1 ? 'The threshold was' : `All ${count(met)} thresholds were`} met.`,
        )
      : null,
  );
}

export function thresholds(scope: Scope): Part | null {
  const { data } = scope;
  if (data.thresholds.length === 0) return null;
  const columns: Column<Threshold>[] = [
    {
      name: 'result',
      value: (t) => Number(t.held),
      show: (t) => h('span', { class: t.held ? 'good' : 'bad' }, t.held ? '✓ met' : '× missed'),
    },
    { name: data.subject, value: (t) => t.strategy },
    { name: 'threshold', value: (t) => t.says },
    {
      name: 'actual',
      number: true,
      value: (t) => t.actual,
      show: (t) => h('b', {}, metric(t.metric, t.actual)),
    },
  ];
  if (data.cells.length > 1)
    columns.push({
      name: 'configuration',
      value: (t) => t.cell,
      show: (t) => breakable(data.cells[t.cell] ?? ''),
    });
  const rows = sheet(columns, () => data.thresholds);
  return {
    element: h(
      'section',
      { 'aria-labelledby': 'thresholds' },
      h('h2', { id: 'thresholds' }, 'Thresholds'),
      rows.element,
    ),
    update() {
      const missed = data.thresholds.filter((t) => !t.held).length;
      const all = plural(data.thresholds.length, 'threshold');
      rows.update(missed ? `${count(missed)} of ${all} missed` : `${all}, none missed`);
    },
  };
}

const CHANGES: Record<Figure['change'], string> = {
  worse: '× worse',
  better: '✓ better',
  different: '≠ different',
  slight: '≈ less than 1%',
  inconclusive: '? inconclusive',
  same: '= unchanged',
};

export function baseline(scope: Scope): Part | null {
  const { baseline: before } = scope.data;
  if (!before) return null;
  const rank = Object.keys(CHANGES);
  const changed = before.figures.filter((f) => f.change !== 'same');
  const same = before.figures.length - changed.length;
  const columns: Column<Figure>[] = [
    {
      name: 'change',
      value: (f) => rank.indexOf(f.change),
      show: (f) =>
        h(
          'span',
          { class: { worse: 'bad', better: 'good' }[f.change as string] },
          CHANGES[f.change],
        ),
    },
    { name: scope.data.subject, value: (f) => f.strategy },
    { name: 'metric', value: (f) => scope.words(f.metric) },
    ...(['before', 'after'] as const).map((name): Column<Figure> => ({
      name,
      number: true,
      value: (f) => f[name],
      show: (f) => metric(f.metric, f[name]),
    })),
    {
      name: 'difference (95% interval)',
      value: (f) => (typeof f.difference === 'number' ? f.difference : null),
      show: (f) =>
        `${signed(f.metric, f.difference)}${f.low === null ? '' : ` (${signed(f.metric, f.low)} to ${signed(f.metric, f.high)})`}`,
    },
  ];
  const { cells } = scope.data;
  if (cells.length > 1)
    columns.push({
      name: 'configuration',
      value: (f) => f.cell,
      show: (f) => breakable(cells[f.cell] ?? ''),
    });
  const rows = sheet(columns, () => changed);
  rows.update(
    `Medians over the seeds; ${same ? `${plural(same, 'measurement')} did not change` : 'every measurement changed'}`,
  );
  return {
    element: h(
      'section',
      { 'aria-labelledby': 'baseline' },
      h('h2', { id: 'baseline' }, `Changes since baseline ${before.name}`),
      h(
        'p',
        { class: 'note' },
        `Saved${before.commit ? ` at commit ${before.commit}` : ' earlier'}.${before.lacks.length ? ` It has no runs of: ${before.lacks.join(', ')}.` : ''}`,
      ),
      ...before.notes.map((note) => h('p', { class: 'note' }, note)),
      changed.length
        ? rows.element
        : h('p', { class: 'good' }, `✓ None of ${plural(same, 'measurement')} changed.`),
    ),
    update() {},
  };
}
