// What the page asks the simulator, and what that answers (sim/play/engine.cpp). Seeds are text: they
// have 64 bits.

import type { RunData, Verdict } from '../data';

/** A path and a value, as `--set` takes them. */
export type Change = [string, string];

export interface Setup {
  /** A built-in scenario, or what `text` is called. */
  file: string;
  /** null: that of the built-in one. */
  text: string | null;
  changes: Change[];
  /** false is `--no-expect`. */
  expect: boolean;
}

export type Question =
  | { ask: 'catalogue' }
  | { ask: 'run'; setup: Setup; messages: boolean }
  | { ask: 'trial'; setup: Setup }
  | { ask: 'shrink'; setup: Setup }
  /** The bytes of a canonical schedule. */
  | { ask: 'replay'; schedule: number[] };

export interface Answers {
  catalogue: Catalogue;
  run: RunData | Refused;
  trial: Trial | Refused;
  /** `text` is null when no invariant breaks. */
  shrink: { text: string | null; size: string } | Refused;
  replay: Trial;
}

/** What is told before the answer. */
export type News = { outline: Outline } | { events: number; virtual_ns: number } | { size: string };

export interface Catalogue {
  scenarios: { file: string; about: string; text: string }[];
  /** What each does, by name. */
  mechanisms: Record<string, string>;
  presets: Record<string, string>;
}

export interface Refused {
  problems: Problem[];
}

export interface Problem {
  /** From 1; 0: it is not about a line of the text. */
  line: number;
  /** From 1. */
  column: number;
  message: string;
  hint: string;
  /** As `rejoin validate` prints it. */
  text: string;
}

export interface Trial {
  seed: string;
  verdict: Verdict;
  failed: boolean;
  says: string;
  digest: string;
  events: number;
}

/** Of a setup that can be run. */
export interface Outline {
  groups: Group[];
  /** Empty: the built-in node. */
  system: string;
  seed: string;
  notes: string[];
  command: string;
  file_name: string;
  file_text: string;
}

/** This and the next are described in sim/play/controls.hpp. */
export interface Group {
  section: 'timeline' | 'nemesis' | 'sync' | 'cluster' | 'network';
  title: string;
  says: string;
  controls: Control[];
}

export interface Control {
  name: string;
  help: string;
  type: string;
  value: string;
  choices: string[];
  path: string;
  form: string;
}
export const HOLE = '_VALUE_';
