// What the page is given, as types: one JSON document, in the element #rejoin-data.
//
// Units: every time is virtual nanoseconds since the start of the run, as a number; sizes are bytes.
// An index counts from 0 into the list that its comment names; -1 stands for none.
// Columns of one record are of equal length. Keys may be added; none is renamed.

import type { CampaignData } from './campaign_data';
import type { Cause, Cut, Fault, Latencies, Sighting, Tenure } from './incident/data';
import type { Units } from './format';
import type { CheckData } from './views/check';
import type { ExplanationData } from './views/explanation';
import type { HistoryData } from './views/history';

export type * from './campaign_data';
export type * from './incident/data';

export type PageData = { units?: Units } & (
  RunData | ExplanationData | ComparisonData | CampaignData | HistoryData | CheckData
);

export type Verdict = 'pass' | 'fail' | 'vacuous' | 'unbounded' | 'unknown';

/** One run of one scenario. */
export interface RunData {
  kind: 'run';
  /** The version of rejoin that wrote this. */
  rejoin: string;
  scenario: string;
  file: string;
  about: string;
  seed: Seed;
  verdict: Verdict;
  /** What was checked and what was not, in sentences. */
  scope?: string[];
  /** The lines that the terminal has below its verdict, and the warnings that it leaves to `-v`. */
  warnings?: string[];
  other_warnings?: string[];
  /** The verdict in a sentence. */
  says: string;
  /** The causes of its failures. The first is the one that the terminal shows first. */
  causes?: Cause[];
  /** 32 hex digits. */
  digest: string;
  /** When the run ended. */
  virtual_ns: number;
  /** What ran on the nodes; empty: the built-in node. */
  system: string;
  sync: string;
  versions: string;
  partitions: number;
  replication: number;
  /** What to type to see this run again. */
  command: string;
  /** Nodes first, then clients; host indices below count into it. */
  hosts: string[];
  nodeCount: number;
  labels: Label[];
  nodes: NodeLife[];
  /** On one key each. */
  operations: Operation[];
  /** Of workloads with a model, in order of invocation; absent if there are none. */
  transactions?: Transaction[];
  stores: StoreOfKey[];
  violations: Violation[];
  messages: MessageColumns;
  kinds: string[];
  /** `foreground`, `repair`, `membership`, `consensus`. */
  purposes: string[];
  /** fates[0] is `delivered`. */
  fates: string[];
  keys: string[];
  /** Decoded messages, each once. */
  strings: string[];
  facts: FactColumns;
  fact_kinds: string[];
  ghosts: Ghost[];
  /** Those that touched something, in order of time. */
  faults?: Fault[];
  /**
   * Of the cluster, and of the partitions of the page's keys. Those of one partition are in order
   * of time.
   */
  tenures?: Tenure[];
  cuts?: Cut[];
  latencies?: Latencies;
  /**
   * Where the values of an external system were seen, in order of time. A key without an entry was
   * omitted. null: the run has not traced its values.
   */
  sightings?: { key: string; seen: Sighting[] }[] | null;
  /** Of the whole run, whatever the page omits. `all` is null if the run has not counted them. */
  reads?: { stale: number; all: number | null };
  /** What the programs of an external system wrote, in order of time. */
  log?: { at: number; node: string | null; text: string }[];
  /** What was left out of these lists to keep the page small. */
  hidden: {
    messages: number;
    facts: number;
    operations: number;
    transactions?: number;
    violations: number;
    /** Spans of nodes that were joined with others, as the worst of them. */
    spans: number;
    ghosts: number;
    faults?: number;
    tenures?: number;
    cuts?: number;
    latencies?: number;
    log?: number;
  };
  metrics: Record<string, number | null>;
  /** What each of them is called. */
  metric_words: Record<string, string>;
}

/** A step of the scenario: T0, T1, ... */
export interface Label {
  label: string;
  at: number;
  completed: number;
  /** `read key-1..key-9 (9 keys) at node-3: 8 found, 1 NOT FOUND` */
  what: string;
  /** Each node once the step was complete, in the order of `nodes`. */
  nodes: Pick<NodeSpan, 'state' | 'leader' | 'keys' | 'stale' | 'missing'>[];
  /** Present if a nemesis drew the step. */
  drawn?: true;
}

/**
 * `dead`: down, still a member. `offline`: down, no member. `evicted`: up, no member.
 * `unstarted`: it has never run.
 */
export type NodeState = 'alive' | 'dead' | 'offline' | 'syncing' | 'evicted' | 'unstarted';

export interface NodeLife {
  name: string;
  /** In order of time, one beginning where the one before ends. */
  spans: NodeSpan[];
}

export interface NodeSpan {
  from: number;
  to: number;
  state: NodeState;
  leader: boolean;
  /** How many keys it holds, also while it is down; -1: its system does not say. */
  keys: number;
  /** Acknowledged, its to keep, and held in an older version; 0 while it is down. */
  stale: number;
  /** Acknowledged, its to keep, and not held at all; 0 while it is down. */
  missing: number;
  /** It serves as if all of it were repaired. */
  claims: boolean;
}

export interface Operation {
  /** `client-1/125` */
  id: string;
  client: string;
  /** `write`, `delete`, `read`, `direct-read`, ... */
  kind: string;
  key: string;
  invoked: number;
  /** null: it was never answered. */
  returned: number | null;
  /** `ok`, `not-found`, `value`, `siblings`, `unavailable`, `no-answer`, ... */
  result: string;
  /** Written or read. */
  value: string | null;
  /** The siblings of a value that was read. */
  others?: string[];
  /** The node that served it. */
  via: string | null;
  level: string;
  /** Ids of the writes that a read saw. */
  observed: string[];
  /** The step that made it. */
  label: string | null;
  stale: boolean;
  /** Id of the write that it should have seen. */
  missed: string | null;
  /** Why it was stale, in a sentence. */
  /** The cause of a stale read, which is empty if it is not known. */
  why: string | null;
}

export interface Transaction {
  /** `client-1/125` */
  id: string;
  model: string;
  /** `append 1 5, read 1 -> [5]` */
  text: string;
  outcome: 'ok' | 'failed' | 'unknown';
  /** Invoked after the system had time to recover. */
  final: boolean;
  invoked: number;
  /** null: it was never answered. */
  returned: number | null;
  /** The node that was asked. */
  via: string | null;
}

/** What each replica held of one key, over time. */
export interface StoreOfKey {
  key: string;
  partition: string;
  replicas: { node: string; held: Held[] }[];
  hints?: HintEvent[];
}

/** A node has stored a write for an owner that did not take it, or has ended that hint. */
export interface HintEvent {
  at: number;
  holder: string;
  owner: string;
  write: string;
  /** `delivered`, or why it was given up. null: the hint is stored. */
  end: string | null;
}

export interface Held {
  from: number;
  to: number;
  /** Id of the operation that wrote it; null: nothing is held in this span, for `cause`. */
  origin: string | null;
  /** A tombstone. */
  deleted: boolean;
  cause: 'foreground' | 'repair' | 'collection' | 'crash';
  /** From when on it would have survived a crash; null: never did. */
  durable_from: number | null;
  /** The answer to a direct read: a value, siblings, or nothing. Absent if the system does not say. */
  values?: string[];
  /** The first of the siblings, or of the other parts of a merged value, and their full number. */
  others?: string[];
  other_count?: number;
}

/** See model/diagram.hpp. */
export interface Diagram {
  kind: 'cycle' | 'timeline';
  items: DiagramItem[];
  /** In a cycle, each begins where the one before it ends. */
  edges: DiagramEdge[];
}

export interface DiagramItem {
  /** `line 7`, `client-1/17` */
  name: string;
  process: string;
  /** Its micro-operations. */
  lines: string[];
  /** Positions, not times: only their order has a meaning. */
  call: number;
  /** null: its outcome is unknown. */
  end: number | null;
  /** No valid order includes it. */
  culprit: boolean;
}

export interface DiagramEdge {
  /** Into items. */
  from: number;
  to: number;
  /** `ww`, `wr`, `rw`, `process`, `realtime` */
  kind: string;
  says: string;
}

/** The part of a violation that runs and checked histories have in common. */
export interface Finding {
  invariant: string;
  says: string;
  evidence: string[];
  diagram?: Diagram;
  /** The way in which the invariant was violated, such as `not-found` or `G1a`. */
  code?: string;
  /** The standard name of the cycle in `diagram`. */
  anomaly?: string;
}

export interface Violation extends Finding {
  at: number;
  /** Number of the event; events of a run are numbered in the order in which they happened. */
  event: number;
  node: string | null;
  key: string | null;
  expected: boolean;
  /** Ids of the operations in its evidence. */
  requests?: string[];
  /** Ids of the transactions that it names; absent unless it is a violation of a model. */
  transactions?: string[];
}

/** In order of `sent`. */
export interface MessageColumns {
  sent: number[];
  /** null: it never arrived. */
  arrived: (number | null)[];
  /** Indices into hosts. */
  from: number[];
  to: number[];
  /** Into kinds. */
  kind: number[];
  /** Into purposes. */
  purpose: number[];
  /** On the wire; -1: was not recorded. */
  bytes: number[];
  /** Into fates; 0 is delivered. */
  fate: number[];
  /** Into keys, or -1. */
  key: number[];
  /** The event in which the sender sent it. */
  send_event: number[];
  arrive_event: (number | null)[];
  /** Into strings. */
  text: number[];
}

/** What hosts said of themselves, and faults. In order of `at`. */
export interface FactColumns {
  at: number[];
  event: number[];
  /** Into hosts; -1: the world, as for a fault. */
  host: number[];
  /** Into fact_kinds. */
  kind: number[];
  /** Into strings. */
  text: number[];
  /** Into keys, or -1. */
  key: number[];
}

/** A message that was never sent, though a replica lacks what it would have brought. */
export interface Ghost {
  at: number;
  /** Into hosts. */
  from: number;
  to: number;
  /** Into keys, or -1. */
  key: number;
  says: string;
}

/** Several strategies, the same seeds. */
/** What a scenario with a `goal` or `candidates` asks, and the answer. */
/** A candidate's bytes for a day. Each is a median, so the parts may not add up exactly. */
export interface DailyTraffic {
  name: string;
  disqualified: boolean;
  client: number;
  replication: number;
  upkeep: number;
  repair: number;
  total: number;
  /** Null without a topology. */
  cross_zone: number | null;
}

export interface Candidate {
  name: string;
  rank: 'best' | 'tied' | 'beaten' | 'disqualified';
  cost: number | null;
  /** Bytes by what they were for. Null for an external system. */
  ledger: Record<string, number> | null;
  /** The parts of its recovery. An external system has no detection. Null if it was not split. */
  time?: { detection_ns: number | null; waiting_ns: number; transfer_ns: number } | null;
  strategy: string;
  /** By path. Null unless it is one of the file's candidates. */
  settings?: Record<string, string> | null;
  /** `result` is `ok`, or the harm; `command` repeats the run that shows it. */
  incidents: { name: string; result: string; cause: string; evidence: string; command: string }[];
}

export interface Question {
  /** For each condition, its candidates by rank. */
  ranking: { condition: Record<string, string>; candidates: Candidate[]; risk?: string | null }[];
  /** The metric of the goal, and its requirements. */
  metric: string;
  limits: { metric: string; at_least: number | null; at_most: number | null }[];
  matrix_caption: string;
  ledger_title: string;
  time_title?: string;
  /** These say which parts of the recovery times could not be observed. */
  time_caveats?: string[];
  /** The causes of disqualifications, a sentence each. */
  whys: string[];
  /** A row for each candidate in each condition. */
  candidates: { heads: string[]; rows: string[][]; caption: string };
  warnings: string[];
  traffic: { condition: string; bars: DailyTraffic[] }[];
  /** Each varied path in words. */
  path_words: string[];
  goal: string;
  answer: string;
  /** A table with a row for each condition. */
  heads: string[];
  rows: string[][];
  /** Why the other candidates lose, a sentence for each condition. */
  losers: string[];
  /** What the costs are: medians, or estimates. */
  costs: string;
  /** Above 1, one in so many partitions was simulated. */
  scale: number;
  /** Candidates that had lost ran fewer seeds. */
  raced: boolean;
  /** By strategy, the cells in which it does not qualify. */
  disqualified: number[][];
  /** By strategy, what each of its mechanisms does. */
  strategy_words?: string[][];
  /** By name, the steps of an incident. */
  incident_words?: Record<string, string[]>;
  /** The scenario as YAML, and the command that repeats the comparison. */
  settings: string;
  command: string;
}

export interface ComparisonData {
  kind: 'comparison';
  rejoin: string;
  scenario: string;
  file: string;
  about: string;
  verdict: 'pass' | 'fail' | 'unknown' | 'interrupted';
  /** Why it failed, a sentence each. */
  reasons: string[];
  not_exercised?: string[];
  /** What is compared: sync strategies, or systems of others. */
  subject: 'strategy' | 'system';
  question?: Question | null;
  /** Name of the one that the others are compared with. */
  reference: string;
  first_seed: Seed;
  /** How many, for each cell. */
  seeds: number;
  /** More than `seeds` where it was stopped, and why; empty: it was not. */
  seeds_asked: number;
  stopped: string;
  /** What was varied, and what each value measures (null: it is no quantity). The cell of a point
   *  counts through all values, the last path fastest. */
  vary: { path: string; values: string[]; sizes: (number | null)[] }[];
  /** The name of each cell: `path=value, path=value`. One, without a name, where nothing is varied. */
  cells: string[];
  strategies: Strategy[];
  /** How a metric grows with what was varied: metric ~ value^exponent; or why that cannot be said. */
  fits: {
    strategy: string;
    metric: string;
    path: string;
    exponent?: number;
    low?: number;
    high?: number;
    refused?: string;
  }[];
  metrics: Metric[];
  /** What the scenario asks for, judged for each strategy and cell. */
  thresholds: {
    says: string;
    metric: string;
    strategy: string;
    cell: number;
    actual: number | null;
    held: boolean;
  }[];
  /** What an earlier comparison had. */
  baseline: null | {
    name: string;
    commit: string;
    /** Strategies that it does not have. */
    lacks: string[];
    /** What else could not be compared, a sentence each. */
    notes: string[];
    figures: {
      strategy: string;
      metric: string;
      cell: number;
      before: number | null;
      after: number | null;
      difference: Difference;
      low: Difference;
      high: Difference;
      change: 'same' | 'better' | 'worse' | 'inconclusive' | 'slight' | 'different';
    }[];
  };
}

/** `inf`: the one has no value (it never converged), and the other has; `-inf`: the other way round. */
export type Difference = number | 'inf' | '-inf' | null;

export interface Metric {
  name: string;
  /** What it is called. */
  words: string;
  help: string;
  unit: string;
  /** Which of two values is the better one; null: they are only different. */
  better: 'less' | 'more' | null;
}

/** What a strategy came to in one cell. */
export interface Outcome {
  /** The seeds that it ran. */
  seeds?: number;
  /** Runs that say nothing: their process died, a step never fired, or they reached their bound. */
  invalid: number;
  /** In how many runs it did not hold, and in how many of these it was promised. */
  broken: { invariant: string; runs: number; promised: number }[];
  /** Of the strategies that broke no promise none beats it: has less repair bytes, stale copies x
   *  time, time to converge or time unavailable beyond doubt, and more of none. */
  front: boolean;
  /** `none`: it promises nothing here. `unchecked`: no run gave its promises anything to check.
   *  `unknown`: none broke, but some run is invalid. */
  promises: 'none' | 'unchecked' | 'kept' | 'broken' | 'unknown';
  /** The most copies that were stale or missing at one moment of any run. */
  peak: number;
  /** By metric. */
  summary: Record<string, Summary>;
  /** How many copies were stale or missing, on average over each slot of time from the start on;
   *  medians over its runs. */
  curve: { slot_ns: number; copies: number[] };
}

export interface Strategy {
  name: string;
  /** Of each cell; one where nothing is varied. Results are never pooled over cells. */
  cells: Outcome[];
  points: Point[];
}

export interface Point {
  seed: Seed;
  cell: number;
  verdict: Verdict;
  /** Why it says nothing; empty: it does. */
  invalid: string;
  /** Names of invariants that did not hold; promised ones end with `!`. */
  broken: string[];
  metrics: Record<string, number | null>;
  command: string;
}

export interface Summary {
  /** Runs with a value, and those without (they never converged): these count as more than any. */
  n: number;
  absent: number;
  /** null: in as many runs there is none. */
  median: number | null;
  p10: number | null;
  p90: number | null;
  p99: number | null;
  /** Runs that make a pair with the reference: same seed, same cell. */
  pairs: number;
  /** Median of the paired differences to the reference, with its 95% interval (null: too few seeds);
   *  all null for the reference itself. */
  difference: Difference;
  low: Difference;
  high: Difference;
  /** No pair differs. */
  same: boolean;
  /** There is an interval, and it tells nothing. */
  inconclusive: boolean;
}

/** The share of seeds that checked each invariant. Without rows, the caption is a sentence. */
export interface Checked {
  caption: string;
  columns: string[];
  rows: string[][];
  notes: string[];
}

/** A seed has 64 bits, so a long one is kept as its digits. A number would round it. */
export type Seed = number | string;
export const parse = <T>(json: string): T =>
  JSON.parse(json.replace(/([{,]"(?:seed|first_seed|first)":)(\d{16,})(?=[,}])/g, '$1"$2"'));

/** Reads the document. Throws when it is absent or is no JSON. */
export function load(): PageData {
  const element = document.getElementById('rejoin-data');
  if (!element?.textContent) throw new Error('the page contains no data');
  return parse(element.textContent);
}
