// What a run broke and what it cost: violations with their evidence, all metrics, and how to see it again.

import type { RunData } from '../data';
import type { Make } from '../view';
import { command, h } from '../dom';
import { count, metric } from '../format';
import { has_violations_tab, violation_list } from './violations';

const GROUPS: [string, RegExp][] = [
  ['Staleness', /stale|missing|non_owner|resurrect|lost|phantom|converged|min_copies|conflicts/],
  ['Operations', /operation|latency|unavailable|acknowledged/],
  ['Repair', /repair|hint|hook|tombstone/],
  ['Messages', /message|bytes|elections|members|maps|rebalance/],
];

/** The timeline has the same number, which three metrics divide. */
const total = (stale: number): HTMLElement[] => [
  h('dt', {}, 'stale reads'),
  h('dd', { class: stale ? null : 'zero' }, count(stale)),
];

export const numbers: Make<RunData> = (run, store) => {
  const left = new Set(Object.keys(run.metrics));
  const group = (title: string, names: string[]): HTMLElement =>
    h(
      'div',
      { class: 'metrics' },
      h('h3', {}, title),
      h(
        'dl',
        {},
        ...(title === 'Staleness' && run.reads ? total(run.reads.stale) : []),
        ...names.flatMap((name) => [
          h('dt', { title: name }, run.metric_words[name]),
          h('dd', { class: run.metrics[name] ? null : 'zero' }, metric(name, run.metrics[name])),
        ]),
      ),
    );
  const groups = GROUPS.map(([title, pattern]) => {
    const names = [...left].filter((name) => pattern.test(name));
    names.forEach((name) => left.delete(name));
    return names.length ? group(title, names) : null;
  });
  if (left.size) groups.push(group('Other', [...left]));

  return {
    element: h(
      'section',
      { class: 'view', 'aria-label': 'numbers' },
      h('p', { class: 'about' }, run.about),
      h('p', {}, command(run.command)),
      ...(has_violations_tab(run) ? [] : violation_list(run, store)),
      h('h2', {}, 'Metrics'),
      h('div', { class: 'metric-groups' }, ...groups),
    ),
    update() {},
  };
};
