// The failure that a page puts first: its symptom, the write that went wrong, and the place of each
// link of its cause in the picture.

import type { Cause, CauseLink, Fault, Operation, RunData, Violation } from '../data';
import { answer } from '../condition';
import { moment } from '../format';

export type Period = [from: number, to: number];

/** The place of one or more links of the cause. */
export interface Pin {
  number: number;
  at: number;
  /** Indices of nodes. Without any, the pin belongs to `fault`, or else to the clients. */
  nodes: number[];
  fault?: Fault;
  text: string;
}

/** An operation or a transaction, as the picture needs it. */
export interface Request {
  invoked: number;
  returned: number | null;
  via: string | null;
  text: string;
  /** Its answer tells what the system holds. */
  is_read: boolean;
}

export interface Story {
  cause?: Cause;
  violation?: Violation;
  key: string | null;
  partition: string | null;
  write?: Operation;
  /** The write, or else the first other operation that the cause or the evidence names. */
  witness?: Request;
  /** `says` is short enough for a label. */
  symptom?: { at: number; says: string; request?: Request };
  /** The faults that the cause names. */
  faults: Set<Fault>;
  pins: Pin[];
  /** By the index of a part of the cause. */
  pin_of: (Pin | undefined)[];
  /** From the first cause to the symptom, or to the last event if a check follows much later. */
  period?: Period;
}

export const is_read = (op: Operation): boolean => op.kind.includes('read');
export const end_of = (op: Pick<Request, 'invoked' | 'returned'>): number =>
  op.returned ?? op.invoked;

/** Whether `a` is known, and had ended before `b` began. */
export const precedes = (a: Operation | undefined, b: Operation): boolean =>
  !!a && a.returned !== null && a.returned <= b.invoked;

export function operation_text(op: Operation): string {
  const what = `${op.kind.replace('-', ' ')} ${op.key}`;
  if (op.returned === null || op.result === 'no-answer') return `${what}: no answer`;
  if (is_read(op) || op.result !== 'ok') return `${what}: ${answer(op)}`;
  return `${what}${op.value === null ? '' : ` = ${answer(op)}`}: acknowledged`;
}

function request_of(run: RunData, id: string | null | undefined): Request | undefined {
  const op = run.operations.find((each) => each.id === id);
  if (op) return { ...op, text: operation_text(op), is_read: is_read(op) };
  const other = run.transactions?.find((each) => each.id === id);
  return (
    other && { ...other, text: `${other.text}: ${other.outcome}`, is_read: other.outcome === 'ok' }
  );
}

type Place = Omit<Pin, 'number' | 'text'>;

/** A link that has no time, such as `Before that failover`, has no place either. */
function place_of(run: RunData, link: CauseLink, before?: Place): Place | undefined {
  const fault = run.faults?.find((each) => link.steps.includes(each.label));
  const request = request_of(run, link.request);
  const at = link.moment ?? fault?.from ?? (request?.is_read ? end_of(request) : undefined);
  if (at === undefined) return undefined;
  if (!link.subjects && before?.at === at) return before;
  const nodes = (link.subjects ?? link.hosts).flatMap((host) => {
    const index = run.hosts.indexOf(host);
    return index >= 0 && index < run.nodeCount ? [index] : [];
  });
  const is_of_all = nodes.length === run.nodeCount && nodes.length > 1;
  return fault && (is_of_all || !nodes.length) ? { at, nodes: [], fault } : { at, nodes };
}

function add_pins(run: RunData, story: Story): void {
  let before: Place | undefined;
  for (const { text, link } of story.cause?.parts ?? []) {
    const place = link && place_of(run, link, before);
    if (link) before = place;
    if (!place) {
      story.pin_of.push(undefined);
      continue;
    }
    const { at, nodes, fault } = place;
    // Times are printed in milliseconds.
    let pin = story.pins.find(
      (each) =>
        moment(each.at) === moment(at) &&
        each.fault === fault &&
        String(each.nodes) === String(nodes),
    );
    if (pin) pin.text += `; ${text}`;
    else story.pins.push((pin = { number: story.pins.length + 1, at, nodes, fault, text }));
    story.pin_of.push(pin);
  }
}

/** A check at the end of a run is left out of the view if its wait is this many times the story. */
const WAIT_RATIO_MAX = 3;

function period_of({ symptom, witness, pins, faults, cause }: Story, at: number): Period {
  const events = [
    ...(witness ? [witness.invoked, end_of(witness)] : []),
    ...pins.map((pin) => pin.at),
    ...[...faults].map((fault) => fault.from),
  ];
  const first = Math.min(at, symptom?.request?.invoked ?? at, ...events);
  // A cause without events of its own may lie anywhere before the symptom.
  if (!witness && !(first < at && pins.length)) return [0, at];
  const ends = (cause?.parts ?? []).flatMap(({ link }) => link?.until ?? []);
  const last = Math.max(...events, ...ends.filter((until) => until < at));
  const is_late = !symptom?.request && last > first && at - last > WAIT_RATIO_MAX * (last - first);
  return [first, is_late ? last : Math.max(at, ...pins.map((pin) => pin.at))];
}

/** Adds margins, in which the labels of the first and the last event fit. */
export function with_margins([from, to]: Period, end: number): Period {
  const margin = Math.max(1e6, (to - from) / 12);
  return [Math.max(0, from - margin), Math.min(end, to + 2 * margin)];
}

function tell(run: RunData): Story {
  const cause = run.causes?.[0];
  const violation = run.violations.find((each) => !cause || each.invariant === cause.failure);
  const shown = run.operations.find((op) => (cause?.parts ? op.id === cause.request : op.stale));
  const write = run.operations.find((op) => op.id === (cause?.write ?? shown?.missed));
  const cited = [
    write?.id,
    ...(cause?.parts ?? []).map((part) => part.link?.request),
    ...(violation?.requests ?? []),
  ].find((id) => id && (id === write?.id || id !== (cause?.request ?? shown?.id)));
  const witness = request_of(run, cited);
  const own_key = violation?.transactions ? null : violation?.key;
  const story: Story = {
    cause,
    violation,
    write,
    witness,
    key:
      write?.key ??
      shown?.key ??
      own_key ??
      run.operations.find((op) => op.id === cited)?.key ??
      null,
    partition: cause?.parts?.find((part) => part.link?.partition)?.link?.partition ?? null,
    faults: new Set(run.faults?.filter((each) => cause?.steps?.includes(each.label))),
    pins: [],
    pin_of: [],
  };
  const at = cause?.at ?? (shown ? end_of(shown) : violation?.at);
  if (at === undefined) return story;
  const request = request_of(run, cause?.request ?? shown?.id);
  const says = request?.text ?? (violation ? `${violation.invariant} is violated` : cause!.failure);
  story.symptom = { at, says, request };
  add_pins(run, story);
  story.period = with_margins(period_of(story, at), run.virtual_ns);
  return story;
}

const stories = new WeakMap<RunData, Story>();

export function story_of(run: RunData): Story {
  if (!stories.has(run)) stories.set(run, tell(run));
  return stories.get(run)!;
}

/** The ids of the operations on a key that prove its violations, or that their causes name. */
export function proof_of(run: RunData, key: string): Set<string> {
  const operations = run.operations.filter((op) => op.key === key);
  const own = new Set(operations.map((op) => op.id));
  const cited = [
    ...(run.causes ?? []).map((cause) => [
      cause.request,
      cause.write,
      ...(cause.parts ?? []).map((part) => part.link?.request),
      ...(run.violations.find((each) => each.invariant === cause.failure)?.requests ?? []),
    ]),
    ...run.violations.map((each) => (each.key === key && each.requests) || []),
    operations
      .filter((op) => op.stale)
      .slice(0, 3)
      .map((op) => op.id),
  ].find((ids) => ids.some((id) => id && own.has(id)));
  const proof = new Set(cited?.filter((id): id is string => !!id && own.has(id)));
  for (const op of operations.filter((each) => proof.has(each.id))) {
    for (const id of [op.missed, ...op.observed]) if (id && own.has(id)) proof.add(id);
  }
  return proof;
}
