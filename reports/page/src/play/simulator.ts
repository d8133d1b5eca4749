// The simulator beside the page: one question at a time, stopped by ending its thread.

import { parse } from '../data';
import type { Answers, News, Question } from './protocol';
import type { Reply } from './worker';

/** worker.ts, put here by scripts/playground.mjs. */
declare const WORKER_SCRIPT: string;
const script = URL.createObjectURL(new Blob([WORKER_SCRIPT], { type: 'text/javascript' }));

/** Real time for a run; for shrinking, from one smaller scenario to the next. */
const PATIENCE_S = 30;

export interface Stopped {
  /** Why, to follow "Stopped: ". */
  stopped: string;
}

export class Simulator {
  private worker: Worker | null = null;
  private give_up: ((why: Stopped) => void) | null = null;

  constructor(private readonly module: WebAssembly.Module) {}

  /** Stops the question before it. Never rejects. */
  ask<Q extends Question>(
    question: Q,
    hear: (news: News) => void = () => {},
  ): Promise<Answers[Q['ask']] | Stopped> {
    this.stop();
    const worker = (this.worker ??= this.start());
    return new Promise((resolve) => {
      let timer = 0;
      const wait = (): void => {
        clearTimeout(timer);
        timer = setTimeout(
          () => this.stop(`the run exceeded the page’s time limit of ${PATIENCE_S} s`),
          PATIENCE_S * 1000,
        );
      };
      const end: typeof resolve = (outcome) => {
        clearTimeout(timer);
        this.give_up = worker.onmessage = null;
        resolve(outcome);
      };
      this.give_up = end;
      worker.onmessage = ({ data }: MessageEvent<Reply>) => {
        if ('answer' in data) return end(parse(data.answer));
        if ('died' in data) return end({ stopped: data.died });
        if (question.ask === 'shrink') wait();
        hear(parse(data.news));
      };
      wait();
      worker.postMessage(question);
    });
  }

  stop(why = 'cancelled'): void {
    if (!this.give_up) return;
    this.worker?.terminate();
    this.worker = null;
    this.give_up({ stopped: why });
  }

  private start(): Worker {
    const worker = new Worker(script);
    worker.onerror = (error) => this.stop(error.message || 'the browser could not start a worker');
    worker.postMessage(this.module);
    return worker;
  }
}
