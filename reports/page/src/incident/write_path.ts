// The path of the failing write until the symptom: the messages that carried it, and what each node
// did with it.

import type { Held, HintEvent, Hop, Operation, RunData } from '../data';
import { name_list } from '../format';
import { copies_of, includes, is_merged } from './copies';
import { end_of, precedes, type Story } from './story';

export interface Station {
  node: number;
  at: number;
  has_write: boolean;
  /** The node keeps it only for another one. */
  is_hint?: boolean;
  says: string;
}

export interface WritePath {
  hops: Hop[];
  stations: Station[];
}

/** These links say that their nodes did not get the write. */
const MISSES =
  /^(down-(during|without)|not-(stored|member|sent|replicated|owner-then|in-old)|never-sent|sent$)/;

function loss_text(held: Held, before: Held): string {
  if (held.origin !== null)
    return held.cause === 'crash' ? 'restarts with an older value' : 'gets an older value back';
  if (held.cause === 'collection') return 'drops the tombstone';
  if (held.cause !== 'crash') return 'loses it';
  return before.durable_from === null ? 'loses it, not yet synced' : 'loses it with its disk';
}

function stations_of(
  run: RunData,
  story: Story,
  write: Operation,
  hops: Hop[],
  until: number,
): Station[] {
  const { held, is_inferred } = copies_of(run, write.key);
  const operations = new Map(run.operations.map((op) => [op.id, op]));
  const noun = write.kind === 'delete' ? 'delete' : 'write';
  return held.flatMap((all, node): Station[] => {
    const name = run.hosts[node];
    const spans = all.filter((each) => each.from <= until && each.to >= write.invoked);
    const has_it = (each: Held): boolean => includes(each, write) === true;
    // A concurrent write, or one that the page omits, may rightly replace it.
    // Only a counter shows for certain that it lacks a change.
    const may_replace = (id: string): boolean =>
      is_merged(write) ? write.kind !== 'increment' : !precedes(operations.get(id), write);
    const is_newer = (each: Held): boolean =>
      each.origin !== null &&
      each.from > write.invoked &&
      !has_it(each) &&
      (includes(each, write) === undefined ||
        [each.origin, ...(each.others ?? [])].some(may_replace));
    // Without tombstones, a delete leaves nothing behind that names it.
    const first = spans.findIndex(
      (each) =>
        has_it(each) ||
        (noun === 'delete' &&
          !each.origin &&
          each.from >= write.invoked &&
          each.cause === 'foreground'),
    );
    if (first < 0) {
      const is_replica = !is_inferred && spans.some((each) => each.origin !== null);
      const is_named = story.cause?.parts?.some(
        ({ link }) => link?.hosts.includes(name) && MISSES.test(link.kind),
      );
      if (spans.some(is_newer) || !(is_replica || is_named)) return [];
      // A node that only redirects the client has not been given the write.
      const coordinates = hops.some((hop) => hop.from === name);
      const arrival = hops.find(
        (hop) =>
          hop.to === name && hop.arrived !== null && (coordinates || hop.from !== write.client),
      )?.arrived;
      const arrived = !is_inferred && arrival && arrival <= until ? arrival : null;
      const says = arrived ? `gets the ${noun}, but does not store it` : `misses the ${noun}`;
      return [{ node, at: arrived ?? end_of(write), has_write: false, says }];
    }
    const says = `${is_inferred ? 'has' : 'stores'} the ${noun}`;
    const out = [{ node, at: spans[first].from, has_write: true, says }];
    for (let i = first + 1; i < spans.length && !is_newer(spans[i]) && out.length < 5; ++i) {
      const has_write = has_it(spans[i]);
      if (has_write === has_it(spans[i - 1])) continue;
      const change = has_write ? 'gets it again' : loss_text(spans[i], spans[i - 1]);
      out.push({ node, at: spans[i].from, has_write, says: change });
    }
    return out;
  });
}

/** The hints of one holder that begin together, or end together and alike, share a station. */
function hint_stations(run: RunData, write: Operation, until: number): Station[] {
  const hints = run.stores.find((each) => each.key === write.key)?.hints ?? [];
  const groups: HintEvent[][] = [];
  for (const hint of hints.filter((each) => each.write === write.id && each.at <= until)) {
    const group = groups.find(
      ([first]) =>
        first.holder === hint.holder && first.end === hint.end && hint.at - first.at < 1e6,
    );
    if (group) group.push(hint);
    else groups.push([hint]);
  }
  return groups.map((group) => {
    const [{ holder, at, end }] = group;
    const owners = name_list(group.map((each) => each.owner).sort());
    const is_lost = end !== null && end !== 'delivered';
    const verb = end === null ? 'stores a' : is_lost ? 'drops the' : 'delivers the';
    const says = `${verb} hint for ${owners}`;
    return { node: run.hosts.indexOf(holder), at, has_write: !is_lost, is_hint: true, says };
  });
}

export function write_path(run: RunData, story: Story): WritePath {
  const { write, witness, symptom } = story;
  if (!witness || !symptom) return { hops: [], stations: [] };
  const hops = story.cause?.hops?.filter((hop) => hop.sent <= symptom.at) ?? [];
  // The history knows the first hop even if no message shows it.
  const { via, invoked, returned } = witness;
  if (via && returned !== null && !hops.some((hop) => hop.from.startsWith('client-')))
    hops.unshift({
      from: 'the client',
      to: via,
      sent: invoked,
      arrived: invoked,
      fate: 'delivered',
    });
  if (!write) return { hops, stations: [] };
  const copies = stations_of(run, story, write, hops, symptom.at);
  return { hops, stations: [...copies, ...hint_stations(run, write, symptom.at)] };
}
