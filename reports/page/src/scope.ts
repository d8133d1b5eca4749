// What of a comparison is looked at: one cell, and the two metrics of the map. Every part of the
// page asks here, so that all of them follow one choice.

import type { ComparisonData, Metric, Outcome, Point, Strategy, Summary } from './data';
import type { Store } from './state';

/** `beside`: something did not hold that was checked, but that the strategy does not promise.
 *  `unproven`: nothing failed, but there is no promise that it was seen to keep. */
export type Standing = 'kept' | 'unproven' | 'beside' | 'broken';

export class Scope {
  private readonly of_name: Map<string, Metric>;

  constructor(
    readonly data: ComparisonData,
    readonly store: Store,
  ) {
    this.of_name = new Map(data.metrics.map((metric) => [metric.name, metric]));
  }

  /** The first, unless another is chosen. A link may name one that does not exist. */
  get cell(): number {
    const { cell } = this.store.state;
    return cell !== null && cell in this.data.cells ? cell : 0;
  }

  get x(): string {
    const goal = this.known(this.data.question?.metric ?? null);
    return this.known(this.store.state.x) ?? goal ?? this.known('repair_bytes') ?? this.names[0];
  }

  get y(): string {
    const { y } = this.store.state;
    const { question } = this.data;
    const limit = question?.limits.find(
      (each) => (each.at_most || each.at_least) && each.metric !== question.metric,
    );
    return (
      this.known(y) ??
      this.known(limit?.metric ?? null) ??
      this.known('stale_key_ns') ??
      this.names[1] ??
      this.names[0]
    );
  }

  /** The bounds that the goal sets on a metric. */
  limits(name: string): number[] {
    return (this.data.question?.limits ?? [])
      .flatMap((each) => (each.metric === name ? [each.at_least, each.at_most] : []))
      .filter((bound) => bound !== null);
  }

  is_disqualified(strategy: Strategy, cell = this.cell): boolean {
    const index = this.data.strategies.indexOf(strategy);
    return this.data.question?.disqualified[index].includes(cell) ?? false;
  }

  /** Its name, wherever a cost of it is shown. */
  label(strategy: Strategy, cell = this.cell): string {
    return strategy.name + (this.is_disqualified(strategy, cell) ? ' (disqualified)' : '');
  }

  get names(): string[] {
    return this.data.metrics.map((metric) => metric.name);
  }

  known(name: string | null): string | null {
    return name !== null && this.of_name.has(name) ? name : null;
  }

  words = (name: string): string => this.of_name.get(name)?.words ?? name;

  get picked(): Strategy | undefined {
    return this.data.strategies.find((strategy) => strategy.name === this.store.state.pick);
  }

  outcome(strategy: Strategy, cell = this.cell): Outcome {
    return strategy.cells[cell];
  }

  summary(strategy: Strategy, metric: string, cell = this.cell): Summary | undefined {
    return this.outcome(strategy, cell).summary[metric];
  }

  /** With those that say nothing. */
  points(strategy: Strategy, cell = this.cell): Point[] {
    return strategy.points.filter((p) => p.cell === cell);
  }

  /** The one Pareto front that all views show. Systems have none. */
  on_front(strategy: Strategy, cell = this.cell): boolean {
    return this.data.subject === 'strategy' && this.outcome(strategy, cell).front;
  }

  standing(strategy: Strategy, cell = this.cell): Standing {
    const { broken, promises } = this.outcome(strategy, cell);
    if (promises === 'broken') return 'broken';
    return broken.length ? 'beside' : promises === 'kept' ? 'kept' : 'unproven';
  }

  /** How many runs broke a promise, and how many broke something that nobody promised. */
  runs_broken(strategy: Strategy, cell: number): { promised: number; beside: number } {
    const runs = (promised: boolean): number =>
      this.points(strategy, cell).filter((p) =>
        p.broken.some((name) => name.endsWith('!') === promised),
      ).length;
    return { promised: runs(true), beside: runs(false) };
  }

  /** ` with PATH=VALUE`, for a caption; empty where nothing is varied. */
  where(): string {
    return this.data.cells.length > 1 ? ` with ${this.cell_words(this.cell)}` : '';
  }

  /** A question speaks of `outage`. Without one, the path stays as it was typed. */
  path_words(path: number): string {
    return this.data.question?.path_words[path] ?? this.data.vary[path].path;
  }

  cell_words(cell: number): string {
    const { cells, question, vary } = this.data;
    if (!question) return cells[cell];
    return vary.reduce(
      (text, { path }, i) => text.replace(`${path}=`, () => `${this.path_words(i)} `),
      cells[cell],
    );
  }

  /** The run that is chosen. */
  get run(): Point | undefined {
    const { seed } = this.store.state;
    return this.picked && this.points(this.picked).find((p) => String(p.seed) === seed);
  }
}
