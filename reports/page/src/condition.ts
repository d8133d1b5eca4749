// The condition of a node at a moment, and what a read returned, in words.

import { bisector } from 'd3-array';
import type { NodeSpan, Operation } from './data';
import { count, outcome } from './format';

export type Condition = Pick<NodeSpan, 'state' | 'keys' | 'stale' | 'missing'>;

export const by_end = bisector((span: NodeSpan) => span.to).right;
export const is_up = (span: Condition): boolean =>
  span.state !== 'dead' && span.state !== 'offline' && span.state !== 'unstarted';
/** How many of its keys are stale or missing. */
export const behind = (span: Condition): number => span.stale + span.missing;

export function span_at(spans: NodeSpan[], at: number): NodeSpan | null {
  const span = spans[Math.min(spans.length - 1, by_end(spans, at))];
  return span && span.from <= at ? span : null;
}

/** Of several nodes in one state, `least` and `most` have the least and the most of each number. */
export function describe(least: Condition, most = least): string {
  const range = (name: 'keys' | 'stale' | 'missing'): string =>
    least[name] === most[name]
      ? count(most[name])
      : `${count(least[name])} to ${count(most[name])}`;
  const keys = `${range('keys')} ${most.keys === 1 ? 'key' : 'keys'}`;
  const { state } = least;
  if (state === 'unstarted') return 'not started';
  if (most.keys < 0) return is_up(least) ? 'up' : 'down';
  if (state === 'dead') return `down, ${keys} on disk`;
  if (state === 'offline') return `down, not a member${most.keys ? `, ${keys} on disk` : ''}`;
  const parts = [keys];
  if (most.missing) parts.push(`${range('missing')} missing`);
  if (most.stale) parts.push(`${range('stale')} stale`);
  if (state !== 'alive') parts.push(state === 'evicted' ? 'not a member' : state);
  return parts.join(', ');
}

const LONG = 80; // letters of a value that are shown in a sentence

export const quoted = (value: string): string => `“${value}”`;

/** A value in quotes; that there was none is said in capitals. */
export function answer(op: Pick<Operation, 'value' | 'others' | 'result'>): string {
  if (op.value === null) return outcome(op.result).toUpperCase();
  const text = [op.value, ...(op.others ?? [])].join('” and “');
  return quoted(text.length > LONG ? `${text.slice(0, LONG)}…` : text);
}
