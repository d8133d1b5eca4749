// The cluster at the cursor: its nodes and their roles, the links that are cut, what each node
// holds of the chosen key, and what the programs have just logged.

import type { NodeSpan, RunData } from '../data';
import type { Store } from '../state';
import type { Timeline } from '../timeline';
import { describe, is_up, span_at } from '../condition';
import { h, s, verbatim } from '../dom';
import { count, moment, plural } from '../format';
import { copies_of, copy_text, held_at, includes, is_merged, type Copies } from './copies';
import { cut_at } from './cuts';
import { leaders_of, partition_in_question, reign_at, type Leaders } from './leaders';
import { end_of, precedes, story_of } from './story';

const NODES_MAX = 12;
const LOG_LINES = 6;
const PLAY_MS = 12_000; // for the period in view
const WIDTH = 260;

/** The moment that the page shows until the reader moves the cursor. */
export function home_moment(run: RunData): number {
  const { witness, symptom, faults, pins, period } = story_of(run);
  if (!symptom) return run.virtual_ns;
  // A fault that is over by the time of the symptom tells more while it lasts.
  const is_faulty = (at: number): boolean =>
    [...faults].some((each) => each.from <= at && at < each.to);
  const is_lively = (at: number): boolean =>
    !!cut_at(run, at) || (!symptom.request && is_faulty(at));
  const moments = [symptom.at, ...(witness ? [end_of(witness)] : []), ...pins.map((pin) => pin.at)];
  const in_view = moments.filter((at) => !period || at <= period[1]);
  return in_view.find(is_lively) ?? Math.max(...in_view);
}

interface NodeNow {
  index: number;
  span: NodeSpan | null;
  role: 'leads' | 'deposed' | null;
}

function diagram(run: RunData, nodes: NodeNow[], at: number): SVGElement {
  const cut = new Set(cut_at(run, at)?.links.map(String));
  const height = nodes.length > 2 ? 150 : 50;
  const radius = nodes.length > 7 ? 12 : 15;
  const places = nodes.map((_, i) => {
    const angle = 2 * Math.PI * (i / nodes.length + (nodes.length === 2 ? 0.75 : 0));
    const reach = Number(nodes.length > 1);
    return [
      WIDTH / 2 + reach * 100 * Math.sin(angle),
      height / 2 + 3 - reach * 52 * Math.cos(angle),
    ];
  });
  const [healthy, broken]: SVGElement[][] = [[], []];
  nodes.forEach((a, i) =>
    nodes.slice(0, i).forEach((b, j) => {
      const [[x1, y1], [x2, y2]] = [places[i], places[j]];
      const [forth, back] = [cut.has(`${a.index},${b.index}`), cut.has(`${b.index},${a.index}`)];
      if (!forth && !back) return void healthy.push(s('line', { x1, y1, x2, y2 }));
      const [from, to] = (forth ? [a, b] : [b, a]).map((each) => run.hosts[each.index]);
      const angle = (Math.atan2(y2 - y1, x2 - x1) * 180) / Math.PI + (forth ? 0 : 180);
      broken.push(
        s(
          'g',
          { class: 'cut', 'data-cut': forth && back ? 'both' : 'one-way' },
          s(
            'title',
            {},
            forth && back ? `${from} and ${to} are cut off` : `${from} cannot reach ${to}`,
          ),
          s('line', { x1, y1, x2, y2 }),
          s('path', {
            d: forth && back ? 'M-4-4l8 8M4-4l-8 8' : 'M-7-4l6 4-6 4M3-6v12',
            transform: `translate(${(x1 + x2) / 2} ${(y1 + y2) / 2}) rotate(${angle})`,
          }),
        ),
      );
    }),
  );
  const circles = nodes.map(({ index, span, role }, i) => {
    const state = !span || !is_up(span) ? 'down' : span.state;
    return s(
      'g',
      { class: `node ${state} ${role ?? ''}`, transform: `translate(${places[i]})` },
      s('circle', { r: radius }),
      state === 'down' && s('path', { d: `M${-radius} ${radius}L${radius} ${-radius}` }),
      s('text', { y: 4.5 }, String(index + 1)),
      role && s('text', { class: 'crown', x: radius, y: 6 - radius }, role === 'leads' ? '★' : '☆'),
    );
  });
  const label = `${plural(nodes.length, 'node')}, with ${plural(broken.length, 'cut link')}`;
  return s(
    'svg',
    { viewBox: `0 0 ${WIDTH} ${height}`, role: 'img', 'aria-label': label },
    ...healthy,
    ...broken,
    ...circles,
  );
}

export function cluster(
  run: RunData,
  store: Store,
  timeline: Timeline,
): { element: HTMLElement; update(): void } {
  const story = story_of(run);
  const operations = new Map(run.operations.map((op) => [op.id, op]));
  const named = new Set(story.pins.flatMap((pin) => pin.nodes));
  const shown = [...new Set([...named, ...run.nodes.keys()])]
    .slice(0, NODES_MAX)
    .sort((a, b) => a - b);
  const cluster_leaders = leaders_of(run, null);
  let key: string | null | undefined;
  let copies: Copies;
  let leaders: Leaders;

  /** Whether the copy has only what the failing write should have replaced. */
  function is_older(node: number, at: number): boolean {
    const [held, { write }] = [held_at(copies.held[node], at), story];
    if (!held?.origin || !write || write.key !== key || write.result !== 'ok' || is_merged(write))
      return false;
    const origins = [held.origin, ...(held.others ?? [])];
    return (
      at >= end_of(write) &&
      includes(held, write) === false &&
      origins.every((id) => precedes(operations.get(id), write))
    );
  }

  function holding(node: number, at: number): HTMLElement | null {
    if (!key) return null;
    const is_unknown = copies.is_inferred && !held_at(copies.held[node], at);
    const is_old = is_older(node, at);
    return h(
      'span',
      { class: `copy-of ${is_unknown ? 'sub' : is_old ? 'bad' : ''}` },
      verbatim(`${key}: ${copy_text(copies, operations, node, at)}${is_old ? ' (older)' : ''}`),
    );
  }

  function row({ index, span, role }: NodeNow, at: number): HTMLElement {
    const also =
      leaders.is_of_partition && reign_at(cluster_leaders, index, at)?.is_deposed === false;
    const state = !span || !is_up(span) ? 'down' : span.state === 'evicted' ? 'not a member' : null;
    const copy = holding(index, at);
    const faults = (run.faults ?? []).filter(
      ({ nodes, from, to, stops_nodes }) =>
        !state &&
        !stops_nodes &&
        from <= at &&
        at < to &&
        nodes.length === 1 &&
        nodes[0] === run.hosts[index],
    );
    const words = [
      ...faults.map((each) => `fault: ${each.fault}`),
      copy && state,
      role === 'leads' && `★ ${leaders.says}`,
      role === 'deposed' && `☆ ${leaders.wrongly}`,
      also && 'cluster leader',
    ].filter(Boolean);
    return h(
      'li',
      {},
      h('b', {}, `${run.hosts[index]}: `),
      words.length
        ? h('span', { class: state || role === 'deposed' ? 'bad' : null }, `${words.join(', ')}; `)
        : null,
      copy ?? h('span', { class: state && 'bad' }, span ? describe(span) : ''),
    );
  }

  function log_lines(at: number): HTMLElement | null {
    if (!run.log?.length) return null;
    const end = run.log.findLastIndex((line) => line.at <= at) + 1;
    const lines = run.log.slice(Math.max(0, end - LOG_LINES), end);
    return h(
      'div',
      { class: 'log' },
      h('h4', {}, lines.length ? 'Log until then' : 'No log lines until then'),
      ...lines.map((line) =>
        h(
          'p',
          { title: line.text },
          h('span', { class: 'sub' }, `${moment(line.at)} ${line.node ?? ''} `),
          verbatim(line.text),
        ),
      ),
      run.hidden.log
        ? h(
            'small',
            { class: 'sub' },
            `The page omits ${plural(run.hidden.log, 'line')} of the log.`,
          )
        : null,
    );
  }

  let playing = 0;
  const play = h('button', { type: 'button', class: 'play' }, '▶ play');
  function stop(): void {
    cancelAnimationFrame(playing);
    playing = 0;
    play.textContent = '▶ play';
  }
  play.addEventListener('click', () => {
    if (playing) return stop();
    const [from, to] = timeline.window();
    const { cursor } = store.state;
    const start = cursor !== null && cursor >= from && cursor < to ? cursor : from;
    const began = performance.now();
    const advance = (): void => {
      const at = Math.min(to, start + ((performance.now() - began) / PLAY_MS) * (to - from));
      if (!play.isConnected) return stop();
      store.set({ cursor: at });
      if (at < to) playing = requestAnimationFrame(advance);
      else stop();
    };
    play.textContent = '❚❚ pause';
    advance();
  });

  const keys = [
    ...new Set([
      story.key,
      ...run.stores.map((each) => each.key),
      ...run.operations.map((op) => op.key),
    ]),
  ].filter((each): each is string => !!each);
  const pick = h(
    'select',
    { 'aria-label': 'key' },
    story.key ? null : h('option', { value: '' }, 'none'),
    ...keys.slice(0, 500).map((each) => h('option', {}, each)),
  );
  pick.addEventListener('change', () => store.set({ key: pick.value || null }, true));
  const title = h('h3');
  const body = h('div');
  const element = h(
    'aside',
    { class: 'cluster', 'aria-label': 'the cluster at the cursor' },
    h('div', { class: 'bar' }, title, h('span', { class: 'push' }), play),
    body,
    keys.length > 1 ? h('label', { class: 'sub' }, 'key ', pick) : null,
  );

  return {
    element,
    update() {
      if (key !== store.state.key) {
        key = store.state.key;
        copies = copies_of(run, key);
        leaders = leaders_of(run, partition_in_question(run, key));
        if (key && ![...pick.options].some((each) => each.value === key))
          pick.append(h('option', {}, key));
        pick.value = key ?? '';
      }
      const at = store.state.cursor ?? home_moment(run);
      const nodes = shown.map((index): NodeNow => {
        const span = span_at(run.nodes[index].spans, at);
        const reign = span && is_up(span) && reign_at(leaders, index, at);
        return { index, span, role: reign ? (reign.is_deposed ? 'deposed' : 'leads') : null };
      });
      const notes = [
        cut_at(run, at) && 'A crossed link is cut.',
        key &&
          run.system &&
          copies.is_inferred &&
          !copies.unknown &&
          'Values are as last seen in files, messages or reads.',
        run.nodes.length > shown.length &&
          `${count(run.nodes.length - shown.length)} more nodes are not drawn.`,
      ];
      title.textContent = `The cluster at ${moment(at)}`;
      body.replaceChildren(
        diagram(run, nodes, at),
        h('ul', { class: 'now' }, ...nodes.map((each) => row(each, at))),
        h('p', { class: 'sub' }, notes.filter(Boolean).join(' ')),
        log_lines(at) ?? '',
      );
    },
  };
}
