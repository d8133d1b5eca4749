// The part of the address after #. The report and the playground each keep their own names in it.

export const read_address = (): URLSearchParams => new URLSearchParams(location.hash.slice(1));

// `hashchange` fires some time after the address changes. A delayed write must not undo that change.
let known = location.hash;
addEventListener('hashchange', () => (known = location.hash));

/** Replaces what it has under `names`. `step` makes an entry that the back button returns from. */
export function write_address(names: string[], values: URLSearchParams, step: boolean): void {
  if (!step && location.hash !== known) return;
  const now = [...read_address()];
  const own = new URLSearchParams(now.filter(([name]) => names.includes(name)));
  if (own.toString() === values.toString()) return;
  const all = new URLSearchParams([...now.filter(([name]) => !names.includes(name)), ...values]);
  history[step ? 'pushState' : 'replaceState'](null, '', `#${all}`);
  known = location.hash;
}
