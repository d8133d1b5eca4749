// The parts of a run's data that draw its incident. See ../data.ts for the conventions.

export interface Cause {
  /** The name of an invariant, or the sentence of a missed expectation. */
  failure: string;
  symptom: string;
  text: string;
  /** `text` in pieces. A piece is the clause of a link, or stands between such clauses. */
  parts?: { text: string; link?: CauseLink }[];
  /** The labels of the steps that it names, or whose effects it describes. */
  steps?: string[];
  /** When the failure became visible. Its checker may have noticed it only later. */
  at?: number;
  /** The id of the operation that showed it. */
  request?: string;
  /** The id of the write that went wrong, and the messages that carried it. */
  write?: string;
  hops?: Hop[];
}

/** See model/records/cause.hpp. */
export interface CauseLink {
  kind: string;
  at: number | null;
  until: number | null;
  hosts: string[];
  /** The time that its words are about, if it has one. */
  moment: number | null;
  /** The hosts that act in its words. null: it goes on about those of the clause before it. */
  subjects: string[] | null;
  steps: string[];
  request: string | null;
  partition: string | null;
}

export interface Hop {
  from: string;
  to: string;
  sent: number;
  /** null: it never arrived. */
  arrived: number | null;
  fate: string;
}

export interface Fault {
  /** Of its step. */
  label: string;
  fault: string;
  /** `node-3 crashes` */
  what: string;
  from: number;
  /** It equals `from` if the fault takes no time. */
  to: number;
  /** Those that it may impair. */
  nodes: string[];
  /** It takes nodes down, so it does not impair one that is up. */
  stops_nodes?: boolean;
}

/** A period in which a node believed that it led. */
export interface Tenure {
  node: string;
  /** null: it led the cluster. */
  partition: string | null;
  epoch: number;
  from: number;
  to: number;
}

/** A period in which exactly these links were cut. */
export interface Cut {
  from: number;
  to: number;
  /** Indices into hosts. */
  links: [sender: number, receiver: number][];
}

/** Operations and transactions, in order of invocation. Times are in microseconds. */
export interface Latencies {
  /** Since the invocation before. */
  gap_us: number[];
  took_us: number[];
  /** A letter for each: `o` succeeded, `f` failed, `n` got no answer, and `s` was a stale read. */
  outcomes: string;
}

/** See model/records/value_trace.hpp. `read` and `absent` are the answers to direct reads. */
export interface Sighting {
  at: number;
  node: string;
  what: 'received' | 'written' | 'synced' | 'dropped' | 'removed' | 'found' | 'read' | 'absent';
  write: string | null;
}
