// The symptom, the cause and the warnings, below the verdict. Each link of the cause leads to its
// pin in the timeline.

import type { RunData } from '../data';
import type { Store } from '../state';
import { h } from '../dom';
import { plural } from '../format';
import { story_of, type Pin } from './story';

const PIN_MARGIN = 40; // pixels below a pin, which show the lane that it belongs to

/** The terminal's warnings. Those that it leaves to `-v` are folded. */
export function run_warnings({ warnings = [], other_warnings = [] }: RunData): HTMLElement | null {
  if (!warnings.length && !other_warnings.length) return null;
  const list = (lines: string[]): HTMLElement =>
    h('ul', {}, ...lines.map((line) => h('li', {}, line)));
  const more = plural(other_warnings.length, 'warning');
  return h(
    'div',
    { class: 'run-warnings' },
    list(warnings),
    other_warnings.length > 0 &&
      h('details', {}, h('summary', {}, `${more} of the full report`), list(other_warnings)),
  );
}

export function main_cause(run: RunData, store: Store): HTMLElement | null {
  const { cause, pin_of, period } = story_of(run);
  if (!cause) return null;

  function show(pin: Pin): void {
    const { from, to } = store.state;
    const is_in_view = from !== null && to !== null && from <= pin.at && pin.at <= to;
    const window = is_in_view ? {} : { from: period?.[0], to: period?.[1] };
    store.set({ view: 'strip', cursor: pin.at, pick: `pin-${pin.number}`, ...window }, true);
    // The store's own frame draws the pin first.
    requestAnimationFrame(() => {
      const row = document.querySelector(`[data-pin-row="${pin.number}"]`);
      const { top = 0, bottom = 0 } = row?.getBoundingClientRect() ?? {};
      if (top < 0 || bottom > innerHeight - PIN_MARGIN) row?.scrollIntoView({ block: 'center' });
    });
  }

  let last: Pin | undefined;
  const parts = (cause.parts ?? [cause]).map(({ text }, i) => {
    const pin = pin_of[i];
    if (!pin) return text;
    const number = pin === last ? null : pin.number;
    last = pin;
    // Unlike a button, a link flows with the sentence.
    const onclick = (event: Event): void => {
      event.preventDefault();
      show(pin);
    };
    return h('a', { href: '#', class: 'cause-link', 'data-pin': number, onclick }, text);
  });
  return h(
    'div',
    { class: `main-cause finding${run.verdict === 'pass' ? ' calm' : ''}` },
    cause.symptom === run.says ? null : h('p', { class: 'symptom' }, cause.symptom),
    h('p', { class: 'why' }, h('b', {}, 'Why: '), ...parts, '.'),
  );
}
