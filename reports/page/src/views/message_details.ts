// The panel beside the space-time diagram: what the chosen message or fact says, and what caused it.

import type { RunData } from '../data';
import type { Store } from '../state';
import { cause_of } from '../causal';
import { decoded } from '../decoded';
import { h } from '../dom';
import { bytes, count, duration, moment } from '../format';

const way_of = ({ messages: m, kinds, hosts }: RunData, i: number): string =>
  `${kinds[m.kind[i]]}, ${hosts[m.from[i]]} to ${hosts[m.to[i]]}`;

/** A message in a line. */
export function message_line(run: RunData, i: number): string {
  const m = run.messages;
  const arrived = m.arrived[i];
  const way = way_of(run, i);
  return arrived === null
    ? `${way}: ${run.fates[m.fate[i]]}`
    : `${way}, took ${duration(arrived - m.sent[i])}`;
}

export function message_details(
  run: RunData,
  store: Store,
  /** What is shown while nothing is chosen. */
  list: HTMLElement,
): { element: HTMLElement; update(): void } {
  const m = run.messages;
  const f = run.facts;
  const chosen = h('div', { 'aria-live': 'polite' });
  const back = link('← all messages in view', () => store.set({ pick: null }));
  const details = h('aside', { class: 'details', 'aria-label': 'messages in view' });
  let details_for = '?';
  function show_details(): void {
    const { pick } = store.state;
    if (details_for === String(pick)) return;
    details_for = String(pick);
    const i = Number(pick?.slice(1));
    const parts =
      pick?.startsWith('m') && i < m.sent.length
        ? of_message(i)
        : pick?.startsWith('f') && i < f.at.length
          ? of_fact(i)
          : pick?.startsWith('g') && i < run.ghosts.length
            ? of_ghost(i)
            : null;
    chosen.replaceChildren(...(parts ?? []));
    details.replaceChildren(...(parts ? [back, chosen] : [list]));
    // Far down the list, the top of what was chosen there would be out of view.
    details.scrollTop = 0;
    if (details.getBoundingClientRect().top < 0) details.scrollIntoView();
  }

  function of_ghost(i: number): HTMLElement[] {
    const ghost = run.ghosts[i];
    return [
      h('h3', {}, 'Never sent'),
      h(
        'p',
        { class: 'sub' },
        `${run.hosts[ghost.from]} → ${run.hosts[ghost.to]}, due at ${moment(ghost.at)}`,
      ),
      h('p', {}, ghost.says),
    ];
  }

  function link(text: string, go: () => void): HTMLElement {
    const button = h('button', { type: 'button', class: 'quiet' }, text);
    button.addEventListener('click', go);
    return button;
  }

  function causes(host: number, event: number): HTMLElement {
    const chain: number[] = [];
    let [at, bound] = [host, event];
    while (chain.length < 6) {
      const cause = cause_of(m, at, bound);
      if (cause < 0) break;
      chain.push(cause);
      [at, bound] = [m.from[cause], m.send_event[cause]];
    }
    if (chain.length === 0)
      return h('p', { class: 'note' }, 'None: no message had reached that host yet.');
    return h(
      'ol',
      { class: 'causes' },
      ...chain.map((i) =>
        h(
          'li',
          {},
          link(way_of(run, i), () => store.set({ pick: `m${i}`, cursor: m.sent[i] })),
          h('span', { class: 'note' }, ` ${moment(m.sent[i])}`),
        ),
      ),
    );
  }

  function of_message(i: number): HTMLElement[] {
    const arrived = m.arrived[i];
    const event = m.arrive_event[i] ?? m.send_event[i];
    return [
      h(
        'h3',
        {},
        h('i', { class: 'dot', style: `background:var(--proto-${m.purpose[i] % 4})` }),
        run.kinds[m.kind[i]],
      ),
      h(
        'p',
        { class: 'sub' },
        `${run.hosts[m.from[i]]} → ${run.hosts[m.to[i]]}, ${run.purposes[m.purpose[i]]}${m.bytes[i] >= 0 ? `, ${bytes(m.bytes[i])}` : ''}`,
      ),
      h(
        'p',
        { class: 'sub' },
        `sent ${moment(m.sent[i], 1e3)}${arrived === null ? `: ${run.fates[m.fate[i]]}` : `, arrived ${moment(arrived, 1e3)}`}`,
      ),
      decoded(run.strings[m.text[i]]),
      h('h4', {}, 'Causes'),
      causes(m.from[i], m.send_event[i]),
      h(
        'p',
        {},
        link('show only its causes', () => store.set({ scope: 'past', event }, true)),
        m.key[i] >= 0
          ? link(`history of ${run.keys[m.key[i]]}`, () =>
              store.set(
                { view: 'key', key: run.keys[m.key[i]], from: null, to: null, cursor: m.sent[i] },
                true,
              ),
            )
          : '',
      ),
    ];
  }

  function of_fact(i: number): HTMLElement[] {
    return [
      h('h3', {}, run.fact_kinds[f.kind[i]]),
      h(
        'p',
        { class: 'sub' },
        `${f.host[i] < 0 ? 'the simulator' : run.hosts[f.host[i]]}, ${moment(f.at[i], 1e3)}, event ${count(f.event[i])}`,
      ),
      decoded(run.strings[f.text[i]]),
      ...(f.host[i] < 0 ? [] : [h('h4', {}, 'Causes'), causes(f.host[i], f.event[i])]),
      h(
        'p',
        {},
        link('show only its causes', () => store.set({ scope: 'past', event: f.event[i] }, true)),
      ),
    ];
  }

  return { element: details, update: show_details };
}
