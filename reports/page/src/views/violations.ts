// Violations with their pictures and evidence, for a run and for a checked history.

import type { Finding, RunData, Violation } from '../data';
import type { State, Store } from '../state';
import type { Make } from '../view';
import { least } from 'd3-array';
import { h } from '../dom';
import { count, moment } from '../format';
import { story_of } from '../incident/story';
import { diagram } from './diagram';

/** Later pictures are folded. */
const UNFOLDED_MAX = 3;

/** The standard names of the anomalies that are not cycles, after Adya and Elle. */
const ANOMALIES = new Map([
  ['G1a', 'G1a (aborted read)'],
  ['G1b', 'G1b (intermediate read)'],
  ['lost-update', 'P4 (lost update)'],
  ['dirty-update', 'Dirty update'],
  ['fractured-read', 'Fractured read'],
  ['internal', 'Internal inconsistency'],
]);

/** The violation with the shortest cycle goes first, because it is the easiest to verify by hand. */
export function in_reading_order<F extends Finding>(all: F[]): { of: F; is_folded: boolean }[] {
  const cycles = all.filter((each) => each.diagram?.kind === 'cycle');
  const shortest = least(cycles, (each) => each.diagram!.edges.length);
  const ordered = shortest ? [shortest, ...all.filter((each) => each !== shortest)] : all;
  let pictures = 0;
  return ordered.map((of) => ({ of, is_folded: !!of.diagram && ++pictures > UNFOLDED_MAX }));
}

/** The sentence, the picture and the evidence. */
export function finding(of: Finding, is_folded: boolean, shows_evidence: boolean): HTMLElement[] {
  const name = of.anomaly ?? ANOMALIES.get(of.code ?? '');
  const out: HTMLElement[] = [h('p', {}, of.says)];
  if (name)
    out.unshift(
      h(
        'p',
        { class: 'anomaly' },
        name,
        of.code === 'no-valid-order' && h('span', { class: 'sub' }, ' in this order of the writes'),
      ),
    );
  if (of.diagram) {
    const picture = diagram(of.diagram);
    const title = h('summary', {}, of.diagram.kind);
    out.push(is_folded ? h('details', {}, title, picture) : picture);
  }
  if (of.evidence.length)
    out.push(
      h(
        'details',
        { class: 'evidence', open: shows_evidence && !of.diagram },
        h('summary', {}, `evidence (${of.evidence.length})`),
        h('ul', {}, ...of.evidence.map((line) => h('li', {}, line))),
      ),
    );
  return out;
}

/** A checker of whole histories reports at the end of the run, long after the symptom. */
export function is_checked_late(run: RunData, v: Violation): boolean {
  const { violation, symptom } = story_of(run);
  return v === violation && !!symptom?.request && symptom.at < v.at;
}

/** A model is checked when the run ends, so its violations are located by their transactions. */
function messages_of(run: RunData, v: Violation): Partial<State> {
  const named = (run.transactions ?? []).filter((each) => v.transactions?.includes(each.id));
  if (named.length === 0) {
    const story = story_of(run);
    if (is_checked_late(run, v))
      return { scope: 'all', key: story.key, cursor: story.symptom!.at, from: null, to: null };
    const key = v.transactions ? null : v.key;
    return { scope: 'past', event: v.event, key, cursor: v.at, from: null, to: null };
  }
  const from = Math.min(...named.map((each) => each.invoked));
  const to = Math.max(...named.map((each) => each.returned ?? each.invoked));
  const margin = Math.max(1e6, Math.round((to - from) / 20));
  return {
    scope: 'all',
    axis: 'time',
    key: null,
    cursor: to,
    from: Math.max(0, from - margin),
    to: Math.min(run.virtual_ns, to + margin),
  };
}

const why = (text: string): HTMLElement => h('p', {}, h('b', {}, 'Why: '), `${text}.`);

export function violation_list(run: RunData, store: Store): HTMLElement[] {
  const all = run.violations.length + run.hidden.violations;
  const articles = in_reading_order(run.violations).map(({ of: v, is_folded }) => {
    const key = v.key && v.transactions ? `key ${v.key}` : v.key;
    const place = [moment(v.at), `event ${count(v.event)}`, v.node, key];
    const is_first = run.violations.find((each) => each.invariant === v.invariant) === v;
    const cause = is_first && run.causes?.find((each) => each.failure === v.invariant);
    const onclick = (): void => store.set({ view: 'spacetime', ...messages_of(run, v) }, true);
    return h(
      'article',
      { class: 'violation' },
      h(
        'h3',
        {},
        v.invariant,
        ' ',
        h(
          'span',
          { class: v.expected ? 'tag' : 'tag bad' },
          v.expected ? 'expected' : 'unexpected',
        ),
      ),
      h('p', { class: 'sub' }, place.filter(Boolean).join(', ')),
      ...finding(v, is_folded, !!v.transactions),
      cause ? why(cause.text) : null,
      h(
        'button',
        { type: 'button', class: 'quiet', onclick },
        v.transactions?.length ? 'show messages →' : 'show causes →',
      ),
    );
  });
  return [
    h('h2', {}, all ? `Violations: ${count(all)}` : 'No violations'),
    ...articles,
    ...omitted(run.hidden.violations),
  ];
}

export const omitted = (n: number): HTMLElement[] =>
  n ? [h('p', { class: 'note' }, `Omitted to keep this page small: ${count(n)} more.`)] : [];

/** Other violations are listed with the metrics, because the views of keys explain them. */
export const has_violations_tab = (run: RunData): boolean =>
  run.violations.some((v) => v.diagram || v.transactions);

export const violations: Make<RunData> = (run, store) => ({
  element: h(
    'section',
    { class: 'view findings', 'aria-label': 'violations' },
    ...violation_list(run, store),
  ),
  update() {},
});
