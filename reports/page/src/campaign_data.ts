// The data of a search's page. See data.ts for the conventions.

import type { Checked, Seed } from './data';

type Replayed = Pick<
  CampaignData['failures'][0],
  'signature' | 'says' | 'cause' | 'file' | 'command'
>;

export interface CampaignData {
  kind: 'campaign';
  rejoin: string;
  scenario: string;
  file: string;
  /** What ran on the nodes; empty: the built-in node. */
  system: string;
  sync: string;
  /** The first seed; 1 when absent. */
  first?: Seed;
  seeds: number;
  failed: number;
  vacuous: number;
  /** Runs in a real second. */
  per_second: number;
  /** Why it ended before its last seed; empty: it did not. */
  stopped?: string;
  /** It did not pass, even if no seed failed. */
  inconclusive?: boolean;
  why_inconclusive?: string;
  /** Seeds with the verdict UNKNOWN, and their groups. */
  unknown?: number;
  undecided?: CampaignData['failures'];
  checked?: Checked;
  all_checked?: Checked;
  warnings?: string[];
  /** Failures that were fixed and have returned. */
  regressions?: { signature: string; story: string }[];
  /** The incidents that ran before the seeds, or were left out. */
  checkup?: {
    name: string;
    story: string;
    outcome: 'pass' | 'fail' | 'unknown' | 'vacuous' | 'left-out' | 'not-run';
    /** The harm or the reason, in a few words and as a sentence. */
    brief: string;
    says: string;
    /** The command that runs it alone; empty if it was left out. */
    reproduce: string;
  }[];
  /** `pass`, `fail`, ... */
  verdict?: string;
  /** The saved failures of earlier searches that still fail. */
  replayed?: Replayed[];
  /** The other files of the command, such as regression files. */
  others?: {
    scenario: string;
    file: string;
    is_regression: boolean;
    verdict: string;
    why_inconclusive: string;
    failures: CampaignData['failures'];
    replayed: Replayed[];
  }[];
  /**
   * The JSON of the run that shows a failure, by `FILE/SIGNATURE`. File 0 is this one, and 1 is
   * the first of `others`.
   */
  runs?: Record<string, string>;
  failures: {
    signature: string;
    invariant: string;
    says: string;
    /** The paragraphs that give its cause. */
    cause?: string[];
    seeds: number;
    /** The incidents of the checkup that showed it. */
    incidents?: string[];
    /** The first seed that showed it, if any did. */
    first: Seed;
    /** That seed ran a mutant, which only the saved file repeats. */
    mutant?: boolean;
    /** The file that was saved. */
    file: string;
    command: string;
    /** To what it was shrunk, in words; null: it was not. */
    shrunk: string | null;
  }[];
  /** Binned: the last seed of the bin, and how many seeds of the bin failed. */
  rate: { seed: Seed; failed: number }[];
  /** How often each fault was injected in each phase of the cluster. */
  coverage: { fault: string; phase: string; n: number }[];
  /** Seeds in which a node entered each phase, and strikes by fault and phase of the victim. */
  strikes?: {
    faults: string[];
    entered: Record<string, number>;
    struck: Record<string, Record<string, number>>;
  };
  /** A sentence on the mutants among the runs; empty: there were none. */
  guidance?: string;
  /** Of a hunt: each bug by random and then by guided search. `seconds` is the median. */
  searches?: (CampaignData['planted'][number] & {
    seconds: number;
    guided: boolean;
    swarms: boolean;
  })[];
  /** What no seed came through, and what makes seeds do so. */
  unreached?: { what: string; how: string }[];
  /** Seeds until a planted bug was found, over stretches of seeds. */
  planted: {
    bug: string;
    invariant: string;
    median: number;
    p90: number;
    found: number;
    of: number;
  }[];
}
