// Describes cut links from the side of the nodes that are cut off.

import type { Cut, RunData } from '../data';
import { name_list } from '../format';

export interface Separation {
  node: number;
  from: number;
  to: number;
  says: string;
}

export const cut_at = (run: RunData, at: number): Cut | undefined =>
  run.cuts?.find((cut) => cut.from <= at && at < cut.to);

/**
 * Each cut link is described once, at the node that has the most, so the minority gets the words.
 */
function describe(run: RunData, cut: Cut): Map<number, string> {
  const cut_links = new Set(cut.links.map(String));
  const peers = new Map<number, Set<number>>();
  for (const [a, b] of cut.links) {
    for (const [host, peer] of [
      [a, b],
      [b, a],
    ])
      peers.set(host, (peers.get(host) ?? new Set()).add(peer));
  }
  const out = new Map<number, string>();
  for (const [node, all] of [...peers].sort((a, b) => b[1].size - a[1].size || b[0] - a[0])) {
    if (node >= run.nodeCount || [...all].every((peer) => out.has(peer))) continue;
    const others = [...all].sort((a, b) => a - b);
    const is_deaf = others.some((peer) => cut_links.has(`${peer},${node}`));
    const is_mute = others.some((peer) => cut_links.has(`${node},${peer}`));
    const is_both = (peer: number): boolean =>
      cut_links.has(`${peer},${node}`) && cut_links.has(`${node},${peer}`);
    const one_way = !is_mute ? 'cannot hear' : !is_deaf ? 'cannot reach' : 'partly cut off from';
    const verb = others.every(is_both) ? 'cut off from' : one_way;
    out.set(node, `${verb} ${name_list(others.map((peer) => run.hosts[peer]))}`);
  }
  return out;
}

/** In order of time. */
export function separations(run: RunData): Separation[] {
  const out: Separation[] = [];
  const last = new Map<number, Separation>();
  for (const cut of run.cuts ?? []) {
    for (const [node, says] of describe(run, cut)) {
      const before = last.get(node);
      if (before?.to === cut.from && before.says === says) before.to = cut.to;
      else last.set(node, out[out.push({ node, from: cut.from, to: cut.to, says }) - 1]);
    }
  }
  return out;
}
