// A campaign: failures by signature with the command that shows each, how often seeds failed, which
// faults met which phases, and how many seeds it takes to find bugs that were planted.

import { scaleLinear, scaleLog } from 'd3-scale';
import type { CampaignData } from '../data';
import type { Make } from '../view';
import { h, s } from '../dom';
import { count, seed_text } from '../format';
import { heatmap } from '../table';
import { failure_articles, other_files, replayed_articles } from './failures';
import { checked } from './checked';
import { checkup, checkup_totals } from './checkup';
import { regressions } from './history';
import { searches, strikes } from './guidance';

export const campaign: Make<CampaignData> = (data) => {
  const rate = h('div', { class: 'plot' });
  const planted = h('div', { class: 'plot' });

  function draw_rate(): void {
    const width = rate.clientWidth || 640;
    const height = 120;
    const most = Math.max(1, ...data.rate.map((r) => r.failed));
    const before = BigInt(data.first ?? 1) - 1n;
    const ends = data.rate.map((bin) => Number(BigInt(bin.seed) - before));
    const x = scaleLinear([0, ends.at(-1) ?? 1], [34, width - 14]);
    const y = scaleLinear([0, most], [height - 24, 12]);
    const svg = s('svg', {
      viewBox: `0 0 ${width} ${height}`,
      height,
      role: 'img',
      'aria-label': `${data.failed} of ${data.seeds} seeds failed; at most ${most} in a bar`,
    });
    for (const t of y.ticks(Math.min(4, most)))
      svg.append(
        s('line', { class: 'grid', x1: 34, x2: width - 14, y1: y(t), y2: y(t) }),
        s('text', { class: 'tick', x: 28, y: y(t) + 4, 'text-anchor': 'end' }, String(t)),
      );
    for (const t of x.ticks(width < 500 ? 4 : 8).filter(Number.isInteger))
      svg.append(
        s(
          'text',
          { class: 'tick', x: x(t), y: height - 6, 'text-anchor': 'middle' },
          seed_text(before + BigInt(t)),
        ),
      );
    data.rate.forEach((bin, i) => {
      const from = x(ends[i - 1] ?? 0);
      svg.append(
        s(
          'rect',
          {
            class: 'failed',
            x: from + 0.5,
            width: Math.max(1, x(ends[i]) - from - 1.5),
            y: y(bin.failed),
            height: y(0) - y(bin.failed),
            rx: 1.5,
          },
          s('title', {}, `up to seed ${seed_text(bin.seed)}: ${bin.failed} failed`),
        ),
      );
    });
    rate.replaceChildren(svg);
  }

  function draw_planted(): void {
    const width = planted.clientWidth || 640;
    const list = [...data.planted].sort((a, b) => a.median - b.median);
    const left = Math.min(width * 0.5, 6 + 7.2 * Math.max(0, ...list.map((p) => p.bug.length)));
    const height = 30 * list.length + 40;
    const x = scaleLog([1, Math.max(10, ...list.map((p) => p.p90)) * 1.4], [left + 12, width - 60]);
    const svg = s('svg', {
      viewBox: `0 0 ${width} ${height}`,
      height,
      role: 'img',
      'aria-label': 'seeds until each planted bug was found',
    });
    for (let t = 1; t <= x.domain()[1]; t *= 10)
      svg.append(
        s('line', { class: 'grid', x1: x(t), x2: x(t), y1: 6, y2: height - 28 }),
        s('text', { class: 'tick', x: x(t), y: height - 12, 'text-anchor': 'middle' }, count(t)),
      );
    list.forEach((bug, i) => {
      const y = 20 + 30 * i;
      const all = bug.found === bug.of;
      svg.append(
        s(
          'g',
          { class: 'planted' },
          s(
            'title',
            {},
            `${bug.bug}, detected by ${bug.invariant}: median ${count(bug.median)} seeds, 90th percentile ${count(bug.p90)}, found in ${bug.found} of ${bug.of} searches`,
          ),
          s('text', { x: left, y: y + 4, 'text-anchor': 'end' }, bug.bug),
          s('line', { x1: x(Math.max(1, bug.median)), x2: x(Math.max(1, bug.p90)), y1: y, y2: y }),
          s('circle', { cx: x(Math.max(1, bug.median)), cy: y, r: 5 }),
          s('circle', { class: 'end', cx: x(Math.max(1, bug.p90)), cy: y, r: 3 }),
          s(
            'text',
            { class: all ? 'tick' : 'bad', x: width - 6, y: y + 4, 'text-anchor': 'end' },
            `${bug.found}/${bug.of}`,
          ),
        ),
      );
    });
    planted.replaceChildren(svg);
  }

  const faults = [...new Set(data.coverage.map((c) => c.fault))];
  const phases = [...new Set(data.coverage.map((c) => c.phase))];
  const times = (fault: string, phase: string): number =>
    data.coverage.find((c) => c.fault === fault && c.phase === phase)?.n ?? 0;
  const coverage = heatmap(
    'coverage',
    'How often each fault was injected in each phase',
    ['fault', ...phases],
    faults.map((fault) => [fault, phases.map((phase) => times(fault, phase))]),
  );

  const has_other_failures =
    data.replayed?.length || data.others?.some((each) => each.verdict !== 'pass');
  const incidents = checkup_totals(data);
  const unreached = data.unreached ?? [];
  const fact = (n: string, what: string, bad = false): HTMLElement =>
    h('div', { class: bad ? 'fact bad' : 'fact' }, h('b', {}, n), h('span', {}, what));
  new ResizeObserver(draw_rate).observe(rate);
  new ResizeObserver(draw_planted).observe(planted);

  return {
    element: h(
      'section',
      { class: 'view', 'aria-label': 'campaign' },
      h(
        'div',
        { class: 'facts' },
        incidents.ran
          ? fact(
              `${incidents.failed} of ${incidents.ran}`,
              'incidents failed',
              incidents.failed > 0,
            )
          : null,
        fact(count(data.seeds), data.seeds === 1 ? 'seed' : 'seeds'),
        fact(count(data.failed), 'failed', data.failed > 0),
        data.unknown ? fact(count(data.unknown), 'undecided') : null,
        fact(
          count(data.failures.length),
          data.failures.length === 1 ? 'distinct failure' : 'distinct failures',
        ),
        fact(count(data.vacuous), 'checked nothing'),
        data.per_second > 0 && data.per_second < 1
          ? fact((1 / data.per_second).toFixed(1), 'seconds per run')
          : fact(count(data.per_second), 'runs per second'),
      ),
      ...regressions(data.regressions),
      data.stopped ? h('p', { class: 'stopped' }, `Stopped early: ${data.stopped}.`) : null,
      ...checkup(data),
      h(
        'h2',
        {},
        data.failures.length
          ? 'Failures'
          : data.inconclusive && !data.replayed?.length
            ? 'No verdict'
            : has_other_failures
              ? 'No failing seeds'
              : 'No failures',
      ),
      data.why_inconclusive ? h('p', {}, `No verdict, because ${data.why_inconclusive}.`) : null,
      ...(data.warnings ?? []).map((line) => h('p', {}, h('b', {}, 'Warning: '), line)),
      ...failure_articles(data, data.failures),
      ...replayed_articles(data, data.replayed),
      ...other_files(data),
      data.undecided?.length
        ? h('h2', {}, incidents.ran ? 'Undecided runs' : 'Undecided seeds')
        : null,
      ...failure_articles(data, data.undecided),
      ...checked(data),
      data.rate.length ? h('h2', {}, 'Failures by seed') : null,
      data.rate.length ? rate : null,
      data.coverage.length ? h('h2', {}, 'Faults by phase') : null,
      data.coverage.length ? coverage.element : null,
      ...strikes(data),
      ...searches(data),
      unreached.length ? h('h2', {}, 'Never reached by any seed') : null,
      unreached.length
        ? h(
            'dl',
            { class: 'unreached' },
            ...unreached.flatMap((u) => [h('dt', {}, u.what), h('dd', {}, u.how)]),
          )
        : null,
      data.planted.length ? h('h2', {}, 'Seeds needed to find each planted bug') : null,
      data.planted.length ? planted : null,
      data.planted.length
        ? h(
            'p',
            { class: 'note' },
            'Random search. Large dots are medians, small dots 90th percentiles. The figure on the right is the number of searches that found the bug.',
          )
        : null,
    ),
    update() {
      draw_rate();
      draw_planted();
    },
  };
};
