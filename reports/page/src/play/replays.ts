// From a choice to its runs. A newer choice cuts short what is under way.

import type { RunData } from '../data';
import { changed, type Choice } from './choice';
import type { News, Refused } from './protocol';
import type { Simulator, Stopped } from './simulator';

export interface Wanted {
  choice: Choice;
  /** Messages take longer to record than all the rest, and one view alone shows them. */
  messages: boolean;
}

export type Outcome = { runs: RunData[] } | Refused | Stopped;

export interface Audience {
  /** Of the newest choice alone. */
  hear(news: News): void;
  /** `newest` false: runs of a choice that a slider has moved on from. */
  show(outcome: Outcome, of: Wanted, newest: boolean): void;
}

// A run may take so long although it is outdated: else a slider that moves would never show anything.
const GRACE_MS = 150;

export class Replays {
  private next: Wanted | null = null;
  private began: number | null = null;
  private cutter = 0;

  constructor(
    private readonly simulator: Simulator,
    private readonly audience: Audience,
  ) {}

  want(wanted: Wanted): void {
    this.next = wanted;
    if (this.began === null) return void this.work();
    clearTimeout(this.cutter);
    this.cutter = setTimeout(
      () => this.simulator.stop(),
      this.began + GRACE_MS - performance.now(),
    );
  }

  private async work(): Promise<void> {
    const wanted = this.next!;
    this.next = null;
    this.began = performance.now();
    const outcome = await this.run(wanted);
    clearTimeout(this.cutter);
    this.began = null;
    const newest = this.next === null;
    if (!newest) void this.work();
    if (newest || 'runs' in outcome) this.audience.show(outcome, wanted, newest);
  }

  private async run({ choice, messages }: Wanted): Promise<Outcome> {
    const other = choice.versus === null ? [] : [changed(choice, 'sync', choice.versus || null)];
    const runs: RunData[] = [];
    for (const setup of [choice, ...other]) {
      const answer = await this.simulator.ask({ ask: 'run', setup, messages }, (news) => {
        if (!this.next && (setup === choice || !('outline' in news))) this.audience.hear(news);
      });
      if (!('kind' in answer)) return answer;
      runs.push(answer);
    }
    return { runs };
  }
}
