// The first view of a run: the timeline of its incident with the cluster beside it, then the stale
// reads and the steps.

import type { Operation, RunData } from '../data';
import type { Store } from '../state';
import type { Make } from '../view';
import { answer } from '../condition';
import { zoom_control } from '../controls';
import { h } from '../dom';
import { count, moment, plural, sentence } from '../format';
import { cluster } from '../incident/cluster';
import { picture } from '../incident/picture';
import { end_of, story_of } from '../incident/story';
import { step_table } from './steps';

const CARDS_OPEN = 3;
const CARDS_MAX = 50;

export function open_read(store: Store, op: Operation): void {
  store.set({ view: 'key', key: op.key, cursor: end_of(op), from: null, to: null }, true);
}

/** The cause of the first failure already stands at the top of the page. */
function card(run: RunData, store: Store, op: Operation): HTMLElement {
  return h(
    'li',
    {},
    h(
      'button',
      { type: 'button', class: 'card', onclick: () => open_read(store, op) },
      h('strong', {}, `${op.via ?? 'a node'} returned ${answer(op)} for ${op.key}`),
      h('span', { class: 'when' }, `${op.label ? `${op.label}, ` : ''}${moment(end_of(op))}`),
      h(
        'span',
        { class: 'why' },
        sentence(
          (op.id !== run.causes?.[0].request && op.why) || `It missed the write ${op.missed}`,
        ),
      ),
      h('span', { class: 'go' }, `history of ${op.key} →`),
    ),
  );
}

function stale_reads(run: RunData, store: Store): (HTMLElement | null)[] {
  const stale = run.operations.filter((op) => op.stale);
  const reads = run.reads ?? { stale: stale.length, all: null };
  if (reads.stale === 0) return [];
  const list = (from: number, to: number): HTMLElement =>
    h('ol', { class: 'wrong' }, ...stale.slice(from, to).map((op) => card(run, store, op)));
  const folded = Math.min(CARDS_MAX, stale.length) - CARDS_OPEN;
  return [
    h('h2', {}, `Stale reads: ${count(reads.stale)}${reads.all ? ` of ${count(reads.all)}` : ''}`),
    reads.stale > Math.min(CARDS_MAX, stale.length)
      ? h('p', { class: 'note' }, `${count(Math.min(CARDS_MAX, stale.length))} of them are listed.`)
      : null,
    list(0, CARDS_OPEN),
    folded > 0
      ? h('details', {}, h('summary', {}, `the next ${count(folded)}`), list(CARDS_OPEN, CARDS_MAX))
      : null,
  ];
}

function omissions({ hidden }: RunData): HTMLElement {
  const sentences = [
    hidden.spans &&
      `${plural(
        hidden.spans,
        'change',
      )} of a node were too short to draw, so the worst state is shown, apart from a lag of a few keys.`,
    hidden.latencies &&
      `The points are a sample, which leaves out ${plural(hidden.latencies, 'operation')}.`,
    hidden.faults && `${plural(hidden.faults, 'fault')} far from the failure are not drawn.`,
    (hidden.cuts || hidden.tenures) &&
      'The run has too many cuts or leaders, so some are not drawn.',
  ];
  return h('p', { class: 'note' }, sentences.filter(Boolean).join(' '));
}

export const strip: Make<RunData> = (run, store) => {
  const { timeline, overview, legend, note } = picture(run, store, (op) => open_read(store, op));
  const nodes = cluster(run, store, timeline);
  const { pins, symptom } = story_of(run);
  return {
    element: h(
      'section',
      { class: 'view', 'aria-label': 'timeline' },
      h(
        'div',
        { class: 'incident' },
        h('div', { class: 'wide' }, overview, timeline.element, legend, note, omissions(run)),
        h('div', {}, zoom_control(timeline, store), nodes.element),
      ),
      run.about ? h('p', { class: 'about' }, run.about) : null,
      ...stale_reads(run, store),
      h('h2', {}, 'Step by step'),
      step_table(run, store),
    ),
    timeline,
    moments: () => [
      ...run.labels.map((each) => each.at),
      ...pins.map((pin) => pin.at),
      ...(symptom ? [symptom.at] : []),
      ...run.operations.filter((op) => op.stale).map(end_of),
    ],
    update() {
      timeline.draw();
      nodes.update();
    },
  };
};
