// The messages in view as a list, beside the space-time diagram. A click on one shows what it says.

import type { RunData } from '../data';
import type { Shown } from '../shown';
import type { Store } from '../state';
import type { Timeline } from '../timeline';
import { within } from '../axis';
import { h } from '../dom';
import { count, duration, moment } from '../format';

const LISTED = 200;

interface Row {
  at: number;
  /** As `pick` of the state names it. */
  pick: string;
  title: string;
  way: string;
  purpose: number;
  lost: boolean;
}

export function message_list(
  run: RunData,
  store: Store,
  timeline: Timeline,
): { element: HTMLElement; update(shown: Shown): void } {
  const m = run.messages;
  const list = h('ol', { class: 'messages' });
  const note = h('p', { class: 'note' });
  let filled: [Shown?, ...(number | null)[]] = [];

  function of_message(i: number): Row {
    const arrived = m.arrived[i];
    const end = arrived === null ? run.fates[m.fate[i]] : `took ${duration(arrived - m.sent[i])}`;
    return {
      at: m.sent[i],
      pick: `m${i}`,
      title: run.kinds[m.kind[i]],
      way: `${run.hosts[m.from[i]]} → ${run.hosts[m.to[i]]}, ${end}`,
      purpose: m.purpose[i],
      lost: arrived === null,
    };
  }

  function of_ghost(i: number): Row {
    const ghost = run.ghosts[i];
    return {
      at: ghost.at,
      pick: `g${i}`,
      title: 'never sent',
      way: `${run.hosts[ghost.from]} → ${run.hosts[ghost.to]}`,
      purpose: -1,
      lost: true,
    };
  }

  const item = (row: Row): HTMLElement => {
    const button = h(
      'button',
      { type: 'button', class: row.lost ? 'bad' : null },
      h('b', {}, row.title),
      h('span', { class: 'when' }, moment(row.at)),
      h('span', { class: 'way' }, row.way),
    );
    if (row.purpose >= 0)
      button.style.setProperty('border-color', `var(--proto-${row.purpose % 4})`);
    button.addEventListener('click', () => store.set({ pick: row.pick, cursor: row.at }));
    return h('li', {}, button);
  };

  return {
    element: h('div', {}, note, list),
    update(shown) {
      const [from, to] = timeline.window();
      // Made anew only for other messages: the cursor moves often.
      if (filled[0] === shown && filled[1] === from && filled[2] === to) return;
      filled = [shown, from, to];
      const [low, high] = within(shown.sent, from, to);
      const rows = Array.from(
        shown.messages.subarray(low, Math.min(high, low + LISTED)),
        of_message,
      );
      for (const i of shown.ghosts) {
        const { at } = run.ghosts[i];
        if (at >= from && at <= to) rows.push(of_ghost(i));
      }
      list.replaceChildren(...rows.sort((a, b) => a.at - b.at).map(item));
      const more = high - low - LISTED;
      note.textContent = [
        'Click a message or a dot to see its contents and causes.',
        more > 0
          ? `The first ${LISTED} in view are listed; zoom in for the other ${count(more)}.`
          : '',
      ]
        .filter(Boolean)
        .join(' ');
    },
  };
}
