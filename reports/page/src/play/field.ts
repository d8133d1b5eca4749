// One control: a list to choose from, or a box for the value as a file has it, with a slider where it
// is a quantity.

import { h } from '../dom';
import { value_of, type Chosen } from './choice';
import { HOLE, type Control } from './protocol';

const NANOSECONDS: Record<string, number> = {
  d: 864e11,
  h: 36e11,
  m: 6e10,
  s: 1e9,
  ms: 1e6,
  us: 1e3,
  ns: 1,
};

/** Of 1, 2, 5, 10, 20, ... the first that is no smaller. */
function round_up(least: number): number {
  const power = 10 ** Math.floor(Math.log10(least));
  return power * [1, 2, 5, 10].find((factor) => factor * power >= least)!;
}

interface Quantity {
  read(text: string): number;
  write(value: number): string;
  /** The end and the step of a slider that begins at this value. */
  range(value: number): [number, number];
}

const QUANTITIES: Record<string, Quantity | undefined> = {
  duration: {
    read: (text) =>
      [...text.matchAll(/([\d.]+) *(ms|us|ns|[dhms])/g)].reduce(
        (sum, [, number, unit]) => sum + Number(number) * NANOSECONDS[unit],
        0,
      ),
    write(ns) {
      const unit = ['s', 'ms', 'us', 'ns'].find((each) => ns >= NANOSECONDS[each]) ?? 's';
      return `${ns / NANOSECONDS[unit]}${unit}`;
    },
    range(ns) {
      const end = round_up(Math.max(100, 3 * ns || 10e9));
      return [end, end / 100];
    },
  },
  integer: { read: Number, write: String, range: (n) => [round_up(Math.max(10, 3 * n)), 1] },
  share: {
    read: (text) => parseFloat(text) * (text.endsWith('%') ? 1 : 100),
    write: (percent) => `${percent}%`,
    range: (percent) => [percent > 25 ? 100 : 50, 1],
  },
};

export interface Field {
  element: HTMLElement;
  update(control: Control): void;
  /** The scenario is refused, so that no update comes: it follows the changes by itself. */
  refused(): void;
}

/** `owner` tells it from others of its name. An empty box takes its change back. */
export function field(control: Control, owner: string, chosen: Chosen): Field {
  const label = `${owner} ${control.name}`.trim();
  const choices = control.type === 'flag' ? ['true', 'false'] : control.choices;
  const quantity = QUANTITIES[control.type];
  const box = choices.length
    ? h('select', { 'aria-label': label }, ...choices.map((each) => h('option', {}, each)))
    : h('input', { 'aria-label': label, spellcheck: 'false', autocapitalize: 'off' });
  const slider = h('input', {
    type: 'range',
    'aria-label': label,
    min: Number(control.path.startsWith('cluster.')),
    max: 0,
  });
  let typing = false;
  let unchanged = control.value;
  /** Its change holds other values, too. */
  const shares = (): boolean => /,|\.\./.test(control.form);
  const send = (): void => {
    typing = false;
    const value = box.value.trim() || (shares() ? unchanged : '');
    chosen.change(control.path, value ? control.form.replace(HOLE, () => value) : null);
  };
  box.addEventListener('input', () => (typing = true));
  box.addEventListener('blur', () => (typing = false));
  box.addEventListener('change', send);
  slider.addEventListener('input', () => {
    box.value = quantity!.write(slider.valueAsNumber);
    send();
  });
  function show(text: string): void {
    if (!typing) box.value = text;
    const value = quantity?.read(text) ?? NaN;
    if (!quantity || !Number.isFinite(value)) return;
    const end = Number(slider.max);
    const fits = value < end && (value === 0 || value >= end / 100);
    // Its scale stays as long as somebody holds it.
    if (!fits && document.activeElement !== slider)
      [slider.max, slider.step] = quantity.range(value).map(String);
    slider.value = String(value);
    slider.setAttribute('aria-valuetext', text);
  }
  return {
    element: h(
      'div',
      { class: 'field', title: control.help || null },
      h('span', {}, control.name),
      quantity && slider,
      box,
    ),
    update(newer) {
      control = newer;
      if (value_of(chosen.now, control.path) === undefined) unchanged = control.value;
      box.disabled = slider.disabled = false;
      show(control.value);
    },
    refused() {
      const set = value_of(chosen.now, control.path);
      const [before, after] = control.form.split(HOLE);
      // Another value of the same change has moved, and this form would put it back.
      box.disabled = slider.disabled =
        set !== undefined && !(set.startsWith(before) && set.endsWith(after));
      if (!box.disabled) show(set?.slice(before.length, set.length - after.length) ?? unchanged);
    },
  };
}
