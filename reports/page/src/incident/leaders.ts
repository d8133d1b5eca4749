// Finds the leaders of a partition over time, including deposed nodes that still act as leaders.

import type { RunData, Tenure } from '../data';
import { story_of } from './story';

export interface Reign {
  node: number;
  from: number;
  to: number;
  /** Another node has taken over, or in an external system claims to lead too. */
  is_deposed: boolean;
}

export interface Leaders {
  /** `leads partition-3` */
  says: string;
  /** The words and the mark of a deposed leader. */
  wrongly: string;
  wrong_mark: 'deposed' | 'rival';
  is_of_partition: boolean;
  reigns: Reign[];
}

/**
 * A higher epoch deposes a leader for good. The claims of an external system have no epochs, so of two
 * at one time either may be the wrong one. Their `epoch` is equal if the system has several leaders.
 */
function split(run: RunData, tenures: Tenure[]): Reign[] {
  return tenures.flatMap((own) => {
    const node = run.hosts.indexOf(own.node);
    const out: Reign[] = [];
    let now = own.from;
    const until = (time: number, is_deposed: boolean): void => {
      const to = Math.min(time, own.to);
      if (to <= now) return;
      if (out.at(-1)?.is_deposed === is_deposed) out.at(-1)!.to = to;
      else out.push({ node, from: now, to, is_deposed });
      now = to;
    };
    for (const other of tenures) {
      if (other.from >= own.to) break;
      const is_rival = run.system ? other.epoch !== own.epoch : other.epoch > own.epoch;
      if (!is_rival || other.node === own.node) continue;
      until(other.from, false);
      until(run.system ? other.to : Infinity, true);
    }
    until(own.to, false);
    return out;
  });
}

export function leaders_of(run: RunData, partition: string | null): Leaders {
  const reigns = split(run, run.tenures?.filter((each) => each.partition === partition) ?? []);
  const says = partition ? `leads ${partition}` : run.system ? 'leader' : 'cluster leader';
  const wrongly = run.system
    ? 'claims to lead, but so does another node'
    : 'wrongly believes that it leads';
  return {
    says,
    wrongly,
    wrong_mark: run.system ? 'rival' : 'deposed',
    is_of_partition: partition !== null,
    reigns,
  };
}

/** The partition of the key, if partitions have leaders. Otherwise it is null, for the cluster. */
export function partition_in_question(run: RunData, key: string | null): string | null {
  const led = new Set(run.tenures?.map((each) => each.partition));
  const story = story_of(run);
  const of_key = run.stores.find((each) => each.key === key)?.partition;
  const choices = key === story.key ? [story.partition, of_key] : [of_key, story.partition];
  // A failure that concerns no key and no partition is one of the cluster.
  return (
    [...choices, ...(story.cause && !key ? [] : led)].find((each) => each && led.has(each)) ?? null
  );
}

export const reign_at = (leaders: Leaders, node: number, at: number): Reign | undefined =>
  leaders.reigns.findLast((each) => each.node === node && each.from <= at && at <= each.to);
