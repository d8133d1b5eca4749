// The steps of a run: what happened, what reads returned, and what each node then held. Few nodes have a
// column each; many share one, in which those that are alike stand together.

import type { NodeSpan, RunData } from '../data';
import type { Store } from '../state';
import { behind, describe, is_up, span_at, type Condition } from '../condition';
import { h } from '../dom';
import { moment } from '../format';
import { framed, plain_table } from '../table';

const COLUMNS = 8; // nodes that have a column each

export function step_table(run: RunData, store: Store): HTMLElement {
  const few = run.nodes.length <= COLUMNS;
  const nodes_after = (label: RunData['labels'][0]): (Condition | null)[] =>
    run.nodes.map((node, i) => label.nodes[i] ?? span_at(node.spans, label.completed));
  const cell = (text: string, span: Condition | null, tag: 'td' | 'div'): HTMLElement =>
    h(tag, { class: span && is_up(span) && behind(span) ? 'bad' : null }, text);

  const rows = run.labels.map((label) => {
    const go = h('button', { type: 'button', class: 'link' }, label.label);
    go.addEventListener('click', () => store.set({ cursor: label.at }));
    const after = nodes_after(label);
    return h(
      'tr',
      {},
      h('th', { scope: 'row' }, go, h('small', {}, moment(label.at))),
      h('td', { class: 'text' }, label.what, stale_reads(run, label.label)),
      ...(few
        ? after.map((span) => cell(span ? describe(span) : '', span, 'td'))
        : [
            h(
              'td',
              { class: 'text' },
              ...alike(after).map(({ nodes, least, most }, i, groups) => {
                const rest = i > 0 && i === groups.length - 1 && is_well(least);
                const who = rest ? 'all others' : names(run.nodes, nodes);
                return cell(`${who}: ${describe(least, most)}`, least, 'div');
              }),
            ),
          ]),
    );
  });
  const heads = ['step', 'what happened', ...(few ? run.nodes.map((n) => n.name) : ['nodes'])];
  return framed(plain_table('steps', heads, rows), 'State of each node after each step').element;
}

const NAMED = 5; // stale reads of a step; the others are only said to exist

/** Which of its reads returned something stale. */
function stale_reads(run: RunData, step: string): HTMLElement | null {
  const stale = run.operations.filter((op) => op.stale && op.label === step);
  if (stale.length === 0) return null;
  const keys = stale.slice(0, NAMED).map((op) => op.key);
  return h(
    'div',
    { class: 'bad' },
    `stale: ${keys.join(', ')}${stale.length > NAMED ? ', …' : ''}`,
  );
}

interface Alike {
  nodes: number[];
  least: Condition;
  most: Condition;
}

const is_well = (span: Condition): boolean => span.state === 'alive' && behind(span) === 0;

/** Nodes in one state, those that lack something apart from those that do not: these come last. */
function alike(spans: (Condition | null)[]): Alike[] {
  const groups = new Map<string, Alike>();
  spans.forEach((span, i) => {
    if (!span) return;
    const name = [span.state, span.missing > 0, span.stale > 0].join();
    const group = groups.get(name);
    if (!group) {
      groups.set(name, { nodes: [i], least: { ...span }, most: { ...span } });
      return;
    }
    group.nodes.push(i);
    for (const of of ['keys', 'stale', 'missing'] as const) {
      group.least[of] = Math.min(group.least[of], span[of]);
      group.most[of] = Math.max(group.most[of], span[of]);
    }
  });
  return [...groups.values()].sort((a, b) => Number(is_well(a.least)) - Number(is_well(b.least)));
}

/** `node-1 to node-4, node-7` */
function names(nodes: { name: string; spans: NodeSpan[] }[], which: number[]): string {
  const runs: [number, number][] = [];
  for (const i of which) {
    const last = runs.at(-1);
    if (last && last[1] === i - 1) last[1] = i;
    else runs.push([i, i]);
  }
  return runs
    .map(([from, to]) =>
      from === to ? nodes[from].name : `${nodes[from].name} to ${nodes[to].name}`,
    )
    .join(', ');
}
