// The copies of a key on each node over time. The built-in store reports them. For an external
// system, they follow from where the values were seen.

import type { Held, RunData, Sighting } from '../data';

export interface Copies {
  /** The spans follow from sightings or were omitted, so an empty list proves nothing. */
  is_inferred: boolean;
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
  if (replicas || !run.system) {
    const held = run.nodes.map(({ name }) => replicas?.find((r) => r.node === name)?.held ?? []);
    return { is_inferred: !replicas && run.hidden.operations > 0, held };
  }
  let seen = run.sightings?.find((each) => each.key === key)?.seen ?? [];
  // A node may only pass a value on, so files are the better evidence where there are any.
  if (seen.some((each) => each.what === 'written'))
    seen = seen.filter((each) => each.what !== 'received');
  const of_node = (name: string): Sighting[] => seen.filter((each) => each.node === name);
  return {
    is_inferred: true,
    held: run.nodes.map(({ name }) => follow(of_node(name), run.virtual_ns)),
  };
}

export const held_at = (held: Held[], at: number): Held | undefined =>
  held.findLast((each) => each.from <= at);
