// What the reader has chosen to play: one object, kept in the address, that all parts follow.

import { read_address, write_address } from '../address';
import type { Change, Setup } from './protocol';

export interface Choice extends Setup {
  /** The strategy that it is compared with; '' is the scenario's own, null none. */
  versus: string | null;
}

export const of_file = (file: string): Choice => ({
  file,
  text: null,
  changes: [],
  expect: false,
  versus: null,
});

export const value_of = (setup: Setup, path: string): string | undefined =>
  setup.changes.findLast(([each]) => each === path)?.[1];

/** With that value in place of what was set at the path and below it; null: as in the file. */
export function changed<S extends Setup>(setup: S, path: string, value: string | null): S {
  const others = setup.changes.filter(([each]) => !`${each}.`.startsWith(`${path}.`));
  if (value === null) return { ...setup, changes: others };
  const change: Change = [path, value];
  // As `--sync` does, a strategy comes first: what a preset brings can then be changed.
  return { ...setup, changes: path === 'sync' ? [change, ...others] : [...others, change] };
}

const NAMES = ['scenario', 'text', 'set', 'expect', 'versus'];
const ADDRESS_MAX = 500_000; // characters; Firefox refuses an address of 1 MiB

function encode(choice: Choice): URLSearchParams {
  const out = new URLSearchParams({ scenario: choice.file });
  for (const change of choice.changes) out.append('set', change.join('='));
  if (choice.expect) out.set('expect', 'yes');
  if (choice.versus !== null) out.set('versus', choice.versus);
  if (choice.text !== null) out.set('text', choice.text);
  return out;
}

// In an address that was typed, the + of `merkle+read-repair` arrives as a space.
const with_pluses = (sync: string): string => sync.replace(/\b \b/g, '+');

/** Whatever a link says is only ever given to the simulator, which says what is wrong with it. */
function decode(given: URLSearchParams, first: Choice): Choice {
  if (!NAMES.some((name) => given.has(name))) return first;
  return {
    file: given.get('scenario') ?? first.file,
    text: given.get('text') ?? (given.has('scenario') ? null : first.text),
    changes: given.getAll('set').map((set) => {
      const [path, ...value] = set.split('=');
      return [path, path === 'sync' ? with_pluses(value.join('=')) : value.join('=')];
    }),
    expect: given.get('expect') === 'yes',
    versus: given.get('versus') && with_pluses(given.get('versus')!),
  };
}

export const same = (a: Choice, b: Choice): boolean => String(encode(a)) === String(encode(b));

export class Chosen {
  now: Choice;
  private readonly listeners: (() => void)[] = [];
  private timer = 0;

  /** `first` is what the page was written with. */
  constructor(readonly first: Choice) {
    this.now = decode(read_address(), first);
    addEventListener('hashchange', () => {
      const choice = decode(read_address(), first);
      if (!same(choice, this.now)) this.set(choice);
    });
  }

  /** `step`, for what throws work away, makes an entry that the back button returns from. */
  set(choice: Choice, step = false): void {
    if (step) this.write();
    this.now = choice;
    // Browsers allow some 100 changes of the address in 30 s, so it follows when things are calm.
    clearTimeout(this.timer);
    if (step) this.write(true);
    else this.timer = setTimeout(() => this.write(), 300);
    for (const listener of this.listeners) listener();
  }

  change(path: string, value: string | null): void {
    this.edit({ changes: changed(this.now, path, value).changes });
  }

  /** What a live report expects is of the run as it came: a repair is not to turn it red. */
  edit(patch: Partial<Choice>): void {
    this.set({ ...this.now, expect: this.now.expect && !same(this.now, this.first), ...patch });
  }

  listen(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** Brings the address up to date; false: the scenario is too long for one. */
  write(step = false): boolean {
    const values = same(this.now, this.first) ? new URLSearchParams() : encode(this.now);
    if (String(values).length > ADDRESS_MAX) return false;
    write_address(NAMES, values, step);
    return true;
  }
}
