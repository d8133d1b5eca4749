// The playground: what is chosen goes to the simulator, and what that answers to the parts of the page.

import { parse, type RunData } from '../data';
import { button, h } from '../dom';
import { Chosen, of_file, same, value_of } from './choice';
import { panel } from './panel';
import type { Setup } from './protocol';
import { Replays, type Outcome, type Wanted } from './replays';
import { Simulator } from './simulator';
import { Stage } from './stage';
import { toolbar } from './toolbar';

const written = <T>(id: string): T | null => parse(document.getElementById(id)!.textContent);

/** Of a live report: the run as the program made it. It is shown until something is changed. */
const reported = written<RunData>('rejoin-data');
const chosen = new Chosen({
  ...of_file('builtin:seed/t0-t5.yaml'),
  ...written<Setup>('rejoin-setup'),
});

function trouble_with(outcome: Outcome, stage: Stage, original: RunData | null): Node[] {
  if ('problems' in outcome) return stage.refusal(outcome.problems);
  if ('stopped' in outcome) return stage.stop_notice(outcome.stopped);
  if (!original || original.digest === outcome.runs[0].digest) return [];
  return [
    h(
      'p',
      {},
      'The simulator in this page is a different version from the one that recorded this run, and replays it differently. Results may differ even without your changes.',
    ),
  ];
}

export async function start(module: WebAssembly.Module): Promise<void> {
  const simulator = new Simulator(module);
  const catalogue = await simulator.ask({ ask: 'catalogue' });
  if ('stopped' in catalogue) throw new Error(catalogue.stopped);

  const stage = new Stage(chosen, () => simulator.stop());
  const top = toolbar(chosen, catalogue);
  const side = panel(module, chosen, catalogue);
  const skip = h(
    'p',
    { class: 'skip' },
    button('Skip to the run', () => stage.element.focus()),
  );
  document.getElementById('play')!.replaceChildren(skip, top.element, side.element, stage.element);

  const original = ({ choice }: Wanted): RunData | null =>
    same(choice, chosen.first) ? reported : null;
  const replays = new Replays(simulator, {
    hear(news) {
      if ('events' in news) stage.progress(news.events, news.virtual_ns);
      if ('outline' in news) for (const part of [top, side]) part.update(news.outline);
    },
    show(outcome, of, newest) {
      if (newest)
        stage.end(
          'runs' in outcome || !!original(of),
          ...trouble_with(outcome, stage, original(of)),
        );
      if ('problems' in outcome) side.mark(outcome.problems);
      if ('runs' in outcome && !original(wanted)) stage.draw(outcome.runs, of.messages);
    },
  });

  const { store } = stage.report;
  let wanted: Wanted = { choice: chosen.now, messages: false };
  function replay(): void {
    const [was, is] = [wanted.choice, chosen.now];
    if (is.file !== was.file || (is === chosen.first && is !== was)) store.forget();
    if (value_of(is, 'sync') !== value_of(was, 'sync')) store.set({ run: null, pick: null });
    if (is.versus !== was.versus)
      store.set({ run: null, pick: null, view: is.versus === null ? 'strip' : 'versus' });
    wanted = { choice: is, messages: stage.shows_messages };
    stage.begin();
    replays.want(wanted);
    if (original(wanted)) stage.draw([reported!], true);
  }
  chosen.listen(replay);
  store.listen(() => {
    if (stage.shows_messages && !wanted.messages && !original(wanted)) replay();
  });
  replay();
}
