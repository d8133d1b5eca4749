// The search: seeds 1 to 200 of what is chosen, a square each. The first that fails is shown and shrunk,
// while the others go on. Any change but of the seed ends it.

import { button, h } from '../dom';
import { sentence } from '../format';
import { changed, of_file, same, value_of, type Choice, type Chosen } from './choice';
import type { Refused } from './protocol';
import { Simulator, type Stopped } from './simulator';

const SEEDS = 200;
const START = `Search seeds 1 to ${SEEDS}`;

const but_for_seed = (choice: Choice): Choice => ({
  ...changed(choice, 'seed', null),
  versus: null,
  expect: false, // as in `rejoin fuzz`, every violation is a failure
});
const why = (end: Refused | Stopped): string =>
  'stopped' in end ? end.stopped : end.problems[0].message;

export class Seeds {
  private readonly searcher: Simulator;
  private readonly shrinker: Simulator;
  private readonly go = button(START, () => (this.busy ? this.stop() : void this.search()));
  private readonly tally = h('p', { class: 'tally' });
  private readonly grid = h('div', { class: 'squares', role: 'radiogroup', 'aria-label': 'seeds' });
  private readonly finding = h('div', { class: 'finding', role: 'status' });
  readonly element = h(
    'div',
    { class: 'hunt' },
    h(
      'p',
      { class: 'note' },
      'Each seed gives different delays. In scenarios with random faults, such as those under “fuzz”, it also gives different faults.',
    ),
    this.go,
    this.tally,
    this.grid,
    this.finding,
  );
  private busy = false;
  /** What the squares are of, then what its failure was shrunk to. */
  private about: Choice[] = [];

  constructor(
    module: WebAssembly.Module,
    private readonly chosen: Chosen,
  ) {
    this.searcher = new Simulator(module);
    this.shrinker = new Simulator(module);
    chosen.listen(() => {
      if (!this.about.some((each) => same(each, but_for_seed(chosen.now)))) this.clear();
      for (const square of this.grid.querySelectorAll('input'))
        square.checked = square.value === value_of(chosen.now, 'seed');
    });
  }

  private stop(): void {
    this.searcher.stop();
    this.shrinker.stop();
  }

  private clear(): void {
    this.about = [];
    this.stop();
    for (const part of [this.tally, this.grid, this.finding]) part.replaceChildren();
  }

  private async search(): Promise<void> {
    this.clear();
    const searched = but_for_seed(this.chosen.now);
    this.about = [searched];
    this.busy = true;
    this.go.textContent = 'Stop the search';
    const squares = Array.from({ length: SEEDS }, (_, i) =>
      h('input', { type: 'radio', name: 'seed', value: i + 1, disabled: true }),
    );
    this.grid.append(...squares);
    let shrinking: Promise<void> | undefined;
    let [failed, vacuous, unknown] = [0, 0, 0];
    for (const square of squares) {
      const setup = changed(searched, 'seed', square.value);
      const trial = await this.searcher.ask({ ask: 'trial', setup });
      if (this.about[0] !== searched) break;
      if (!('verdict' in trial)) {
        this.tally.append(` Stopped at seed ${square.value}: ${why(trial)}.`);
        break;
      }
      const show = (): void => this.chosen.set({ ...setup, versus: this.chosen.now.versus });
      square.className = trial.failed ? 'fail' : trial.verdict;
      square.title = `seed ${trial.seed}: ${trial.says}`;
      square.disabled = false;
      square.onchange = show;
      failed += Number(trial.failed);
      vacuous += Number(trial.verdict === 'vacuous');
      unknown += Number(trial.verdict === 'unknown');
      this.tally.textContent = `${failed} of ${trial.seed} seeds failed${vacuous ? `; in ${vacuous} a check had nothing to verify` : ''}${unknown ? `; ${unknown} undecided` : ''}.`;
      if (!trial.failed || shrinking) continue;
      show();
      this.finding.append(
        h('h3', {}, `First failure: seed ${trial.seed}`),
        h('p', {}, sentence(`Failure: ${trial.says}`)),
      );
      shrinking = this.shrink(setup);
    }
    await shrinking;
    this.busy = false;
    this.go.textContent = START;
  }

  private async shrink(setup: Choice): Promise<void> {
    const line = h('p', { class: 'note' }, 'Shrinking…');
    this.finding.append(line);
    const shrunk = await this.shrinker.ask({ ask: 'shrink', setup }, (news) => {
      if ('size' in news) line.textContent = `Shrinking: ${news.size}…`;
    });
    if (!('text' in shrunk)) return line.append(` Stopped: ${why(shrunk)}.`);
    if (shrunk.text === null) return line.remove();
    const small = { ...of_file('shrunk.yaml'), text: shrunk.text };
    this.about.push(small);
    line.textContent = `Shrunk to ${shrunk.size}.`;
    line.after(
      button('Play the shrunk scenario', () => this.chosen.set(small, true)),
      h('pre', {}, shrunk.text),
    );
  }
}
