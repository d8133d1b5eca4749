// Where the outcome is shown: the report of the run, and above it what is wrong or how far it is.
// A report that is not of the newest choice is dimmed.

import type { RunData } from '../data';
import type { Tab, View } from '../view';
import { button, h } from '../dom';
import { moment, plural } from '../format';
import { Report, run_tabs } from '../report';
import type { Chosen } from './choice';
import type { Problem } from './protocol';
import { versus } from './versus';

const MESSAGES = 'spacetime';
/** As the state's `run`: the views of one run are of the second strategy. */
const SECOND = 'versus';
const SLOW_MS = 300; // a run that ends sooner is not announced

const recording = (): View => ({
  element: h('p', { class: 'note' }, 'Recording the messages…'),
  update() {},
});

export class Stage {
  private readonly root = h('div', { class: 'report' });
  private readonly trouble = h('div', { class: 'trouble', role: 'alert' });
  private readonly far = h('span');
  private readonly running: HTMLElement;
  private readonly spoken = h('p', { class: 'offstage', role: 'status' });
  readonly report = new Report(this.root);
  readonly element: HTMLElement;
  private reached = '';
  private timer = 0;
  private drawn: { runs: RunData[]; with_messages: boolean; second: boolean } | null = null;

  constructor(
    private readonly chosen: Chosen,
    stop: () => void,
  ) {
    this.report.store.listen(() => {
      const { drawn } = this;
      if (drawn && drawn.second !== (this.report.store.state.run === SECOND))
        this.draw(drawn.runs, drawn.with_messages);
    });
    this.running = h('p', { class: 'running', hidden: true }, this.far, button('Stop', stop));
    this.element = h(
      'div',
      { class: 'stage', tabindex: -1 },
      h('div', { class: 'notices' }, this.running, this.trouble),
      this.root,
      this.spoken,
    );
  }

  get shows_messages(): boolean {
    return this.report.store.state.view === MESSAGES;
  }

  begin(): void {
    this.element.setAttribute('aria-busy', 'true');
    this.progress(0, 0);
    clearTimeout(this.timer);
    this.timer = setTimeout(() => {
      this.trouble.replaceChildren();
      this.running.hidden = false;
      this.root.classList.add('outdated');
    }, SLOW_MS);
  }

  progress(events: number, virtual_ns: number): void {
    this.reached = events
      ? `at ${moment(virtual_ns)} of virtual time, after ${plural(events, 'event')}`
      : 'during cluster startup';
    this.far.textContent = `Running, ${this.reached}…`;
  }

  /** `current`: the report is of what was run last. */
  end(current: boolean, ...trouble: Node[]): void {
    clearTimeout(this.timer);
    this.element.setAttribute('aria-busy', 'false');
    this.running.hidden = true;
    this.root.classList.toggle('outdated', !current);
    this.trouble.replaceChildren(...trouble);
  }

  refusal(problems: Problem[]): Node[] {
    const text = h('pre', { tabindex: 0 }, problems.map((each) => each.text).join(''));
    // The one that is met by trying the list of strategies from top to bottom.
    if (!problems.some(({ message }) => /without versions|`versions` is none/.test(message)))
      return [text];
    return [
      text,
      button('Use timestamps as versions', () => this.chosen.change('versions', 'timestamp')),
    ];
  }

  stop_notice(why: string): Node[] {
    return [
      h('p', {}, `Stopped ${this.reached}: ${why}. The command line has no such limits.`),
      button('Run again', () => this.chosen.set(this.chosen.now)),
    ];
  }

  draw(runs: RunData[], with_messages: boolean): void {
    const { store } = this.report;
    this.drawn = { runs, with_messages, second: store.state.run === SECOND };
    let run = runs.at(this.drawn.second ? -1 : 0)!;
    const tabs = run_tabs(run).map((tab): Tab =>
      tab.id === MESSAGES && !with_messages ? { ...tab, make: recording } : tab,
    );
    if (runs.length > 1) {
      const look_at = (index: number): void =>
        store.set({ run: index ? SECOND : null, pick: null });
      tabs.push({ id: 'versus', title: 'Compare', make: () => versus(runs, store, look_at) });
      run = { ...run, scenario: `${run.scenario} with ${run.sync}` };
    }
    this.report.show(run, tabs, tabs.at(runs.length > 1 ? -1 : 0));
    this.spoken.textContent = `${run.verdict}: ${run.says}`;
  }
}
