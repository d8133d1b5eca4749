// The copies of a key on each node over time. The built-in store reports them. For an external
// system, they follow from where the values were seen.

import type { Held, Operation, RunData, Sighting } from '../data';
import { quoted } from '../condition';
import { moment } from '../format';

export interface Copies {
  /** The spans follow from sightings or are unknown, so an empty list proves nothing. */
  is_inferred: boolean;
  /** Why the page knows nothing about these copies, if that is so. */
  unknown?: 'omitted from this page' | 'not recorded';
  /** By the index of the node. */
  held: Held[][];
}

function follow(seen: Sighting[], end: number): Held[] {
  const out: Held[] = [];
  for (const { at, what, write } of seen) {
    const last = out.at(-1);
    const is_gone = what === 'dropped' || what === 'removed';
    // These concern one value, which a later one may have replaced already.
    if ((is_gone || what === 'synced') && last?.origin !== write) continue;
    // A power loss leaves the last value that was synced.
    const synced = out.findLast((each) => each.durable_from !== null && each.origin !== write);
    const origin = what === 'dropped' ? (synced?.origin ?? null) : is_gone ? null : write;
    if (last?.origin !== origin) {
      if (last) last.to = at;
      const cause = what === 'dropped' || what === 'found' ? 'crash' : 'foreground';
      out.push({ from: at, to: end, origin, deleted: false, cause, durable_from: null });
    }
    if (what === 'synced' || what === 'found') out.at(-1)!.durable_from ??= at;
  }
  return out;
}

export function copies_of(run: RunData, key: string | null): Copies {
  const replicas = run.stores.find((each) => each.key === key)?.replicas;
  if (replicas) {
    const held = run.nodes.map(({ name }) => replicas.find((r) => r.node === name)?.held ?? []);
    return { is_inferred: false, held };
  }
  const seen = run.sightings?.find((each) => each.key === key)?.seen;
  const of_node = (name: string): Sighting[] => seen?.filter((each) => each.node === name) ?? [];
  const is_recorded = !run.system || !!run.sightings;
  return {
    is_inferred: true,
    unknown: seen ? undefined : is_recorded ? 'omitted from this page' : 'not recorded',
    held: run.nodes.map(({ name }) => follow(of_node(name), run.virtual_ns)),
  };
}

export const held_at = (held: Held[], at: number): Held | undefined =>
  held.findLast((each) => each.from <= at);

/** An increment or a change of a set is only a part of the value. */
export const is_merged = (op: Operation): boolean => !['write', 'delete'].includes(op.kind);

/** Whether a copy includes a write. It is undefined if the page cannot tell. */
export function includes(held: Held, write: Operation): boolean | undefined {
  const number = (id: string): number => Number(id.split('/')[1]);
  // A counter has only the last increment of each client, which contains the earlier ones.
  const covers = (id: string | null): boolean =>
    id === write.id ||
    (write.kind === 'increment' &&
      !!id?.startsWith(`${write.client}/`) &&
      number(id) > number(write.id));
  if (covers(held.origin) || held.others?.some(covers)) return true;
  return (held.other_count ?? 0) > (held.others?.length ?? 0) ? undefined : false;
}

/** The contents of a copy. Without its values, they follow only from a write of the whole value. */
export function held_text(held: Held, operations: Map<string, Operation>): string {
  if (held.values?.length)
    return `${held.values.map(quoted).join(' and ')}${held.values.length > 1 ? ' (siblings)' : ''}`;
  if (held.origin === null) return 'nothing';
  if (held.deleted) return 'tombstone';
  if (held.values) return 'nothing';
  const write = operations.get(held.origin);
  if (write?.kind === 'write' && write.value !== null && !held.other_count)
    return quoted(write.value);
  return held.origin === 'unknown' ? 'a value' : `a value that includes ${held.origin}`;
}

/** The words of the cluster's diagram for a node's copy at a moment. */
export function copy_text(
  copies: Copies,
  operations: Map<string, Operation>,
  node: number,
  at: number,
): string {
  const held = held_at(copies.held[node], at);
  if (!held) return copies.unknown ?? (copies.is_inferred ? 'not seen' : 'nothing');
  const text = held_text(held, operations);
  return copies.is_inferred ? `${text} (seen at ${moment(held.from)})` : text;
}
