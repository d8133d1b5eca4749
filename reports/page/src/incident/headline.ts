// The symptom and the cause, below the verdict. Each link of the cause leads to its pin in the
// timeline.

import type { RunData } from '../data';
import type { Store } from '../state';
import { h } from '../dom';
import { story_of, type Pin } from './story';

export function main_cause(run: RunData, store: Store): HTMLElement | null {
  const { cause, pin_of, period } = story_of(run);
  if (!cause) return null;

  function show(pin: Pin): void {
    const { from, to } = store.state;
    const is_in_view = from !== null && to !== null && from <= pin.at && pin.at <= to;
    const window = is_in_view ? {} : { from: period?.[0], to: period?.[1] };
    store.set({ view: 'strip', cursor: pin.at, pick: `pin-${pin.number}`, ...window }, true);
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
