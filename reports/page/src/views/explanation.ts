// Why a run fails: its necessary faults, the chance of passing over the run, the chain from cause to
// violation, and the twin run. The data is that of `rejoin explain --format json`.

import { scaleLinear } from 'd3-scale';
import type { Make } from '../view';
import { command, h, s } from '../dom';
import { count } from '../format';
import { plain_table } from '../table';

interface Pair {
  title: string;
  original: string[];
  twin: string[];
  differs: boolean;
}

export interface ExplanationData {
  kind: 'explanation';
  rejoin: string;
  scenario: string;
  file: string;
  failure: { name: string } | null;
  faults: {
    label: string;
    what: string;
    at_ns: number | null;
    role: string;
    without: { says: string };
  }[];
  weathers: number;
  curve: { event: number; at_ns: number; passed: number; undecided: number }[];
  last_chance: { event: number } | null;
  chain: { at_ns: number; kind: string; says: string }[];
  twin: Record<'partings' | 'steps' | 'operations', Pair[]> | null;
  says: Record<'failure' | 'faults' | 'weather' | 'chain' | 'twin' | 'notes', string[]> & {
    headline: string;
    next: { command: string; why: string }[];
  };
}

/** Cut off, not rounded, so that it agrees with the times in the sentences. */
const seconds = (ns: number): string => `${(Math.floor(ns / 1e6) / 1e3).toFixed(3)}s`;

const paragraphs = (texts: string[]): HTMLElement[] => texts.map((text) => h('p', {}, text));

function section(title: string, texts: string[], ...parts: (Element | null)[]): HTMLElement | null {
  if (texts.length === 0 && !parts.some(Boolean)) return null;
  return h('section', {}, h('h2', {}, title), ...paragraphs(texts), ...parts);
}

const row = (name: string, ...cells: string[]): HTMLElement =>
  h('tr', { 'data-is': name }, ...cells.map((cell) => h('td', {}, cell)));

const grid = (name: string, heads: string[], rows: HTMLElement[]): HTMLElement | null =>
  rows.length ? plain_table(name, heads, rows) : null;

const pairs = (title: string, all: Pair[] = []): HTMLElement | null =>
  grid(
    'why-twin',
    [title, 'this run', 'counterfactual run'],
    all.map((p) =>
      row(p.differs ? 'apart' : 'same', p.title, p.original.join('\n'), p.twin.join('\n')),
    ),
  );

/** The points are spaced evenly: on an axis of time, those around the last chance would coincide. */
function curve(data: ExplanationData, width: number): SVGElement {
  const [height, left] = [210, 44];
  const step = (width - left - 12) / data.curve.length;
  const y = scaleLinear([0, data.weathers], [height - 40, 24]);
  const label = `passing runs, out of ${data.weathers} reseeded runs`;
  const svg = s('svg', {
    viewBox: `0 0 ${width} ${height}`,
    height,
    role: 'img',
    'aria-label': `${label}: ${data.curve.map((p) => p.passed).join(', ')}`,
  });
  const text = (x: number, at: number, anchor: string, words: string): void =>
    svg.append(s('text', { class: 'tick', x, y: at, 'text-anchor': anchor }, words));
  for (const t of y.ticks(4).filter(Number.isInteger)) {
    svg.append(s('line', { class: 'grid', x1: left, x2: width, y1: y(t), y2: y(t) }));
    text(left - 6, y(t) + 4, 'end', count(t));
  }
  data.curve.forEach(({ event, at_ns, passed, undecided }, i) => {
    const x = left + i * step;
    const title = `after event ${count(event)}, ${seconds(at_ns)}: ${passed} pass, ${undecided} undecided`;
    const bar = (name: string, top: number, bottom: number): void =>
      svg.append(
        s(
          'rect',
          { class: name, x: x + 1, width: Math.max(1, step - 2), y: top, height: bottom - top },
          s('title', {}, title),
        ),
      );
    bar('why-failed', y(data.weathers), y(passed + undecided));
    bar('why-undecided', y(passed + undecided), y(passed));
    bar('why-passed', y(passed), y(0));
    if (i % Math.ceil(60 / step) === 0) {
      text(x + step / 2, height - 24, 'middle', seconds(at_ns));
      text(x + step / 2, height - 9, 'middle', count(event));
    }
    if (event !== data.last_chance?.event) return;
    svg.append(s('line', { class: 'why-last', x1: x, x2: x, y1: 4, y2: y(0) }));
    text(x + (x > width / 2 ? -6 : 6), 15, x > width / 2 ? 'end' : 'start', 'last chance');
  });
  return svg;
}

export const explanation: Make<ExplanationData> = (data) => {
  const { says, twin } = data;
  const plot = data.curve.length ? h('div', { class: 'plot' }) : null;
  const update = (): void => plot?.replaceChildren(curve(data, plot.clientWidth || 640));
  if (plot) new ResizeObserver(update).observe(plot);
  const faults = data.faults.map((f) =>
    row(
      f.role,
      f.label,
      f.at_ns === null ? 'never' : seconds(f.at_ns),
      f.what,
      f.role,
      f.without.says,
    ),
  );
  const links = data.chain.map((link) => row(link.kind, seconds(link.at_ns), link.kind, link.says));
  const legend =
    'Each bar shows the runs that were reseeded at that time and event number. Green runs passed, grey runs were undecided, and the rest failed.';
  const element = h(
    'div',
    { class: 'view explanation' },
    ...paragraphs(says.failure),
    section(
      'Which faults are necessary?',
      says.faults,
      grid('why-faults', ['step', 'time', 'fault', 'role', 'result without this fault'], faults),
    ),
    section(
      'When did the failure become inevitable?',
      says.weather,
      plot,
      plot && h('small', {}, legend),
    ),
    section(
      'How did it happen?',
      says.chain,
      grid('why-chain', ['time', 'kind', 'what happened'], links),
    ),
    section(
      'What would have happened otherwise?',
      says.twin,
      pairs('difference', twin?.partings),
      pairs('step', twin?.steps),
      pairs('request', twin?.operations),
    ),
    section('Notes', says.notes),
    section(
      'Next steps',
      [],
      ...says.next.map((next) => h('p', {}, `To ${next.why}: `, command(next.command))),
    ),
  );
  return { element, update };
};
