// What keys do, and the sheet that says so.

import type { PageData } from './data';
import type { Tab, View } from './view';
import type { Store } from './state';
import { h } from './dom';

type Keys = [string, string][];
const SHARED: Keys = [
  ['d', 'light or dark theme'],
  ['esc', 'clear the selection'],
  ['?', 'show or hide this list'],
];

const KEYS: Record<PageData['kind'], { keys: Keys; note: string }> = {
  run: {
    keys: [
      ['1, 2, …', 'switch views'],
      ['← →', 'move the cursor'],
      ['shift ← →', 'previous, next event'],
      ['+ −', 'zoom in, out'],
      ['[ ]', 'pan left, right'],
      ['0', 'show the whole run'],
      ['/', 'search'],
      ...SHARED,
    ],
    note: 'Drag or shift + wheel: pan. Ctrl + wheel or pinch: zoom.',
  },
  comparison: {
    keys: [
      ['tab, enter', 'choose a strategy in the map'],
      ['+ −', 'zoom the map in, out'],
      ['← → ↑ ↓', 'pan the zoomed map'],
      ['0', 'show the whole map'],
      ['[ ]', 'previous, next configuration'],
      ['← →', 'in the charts over time: move the cursor'],
      ['/', 'search'],
      ...SHARED,
    ],
    note: 'Drag a rectangle on the map, or use ctrl + wheel, to zoom.',
  },
  history: { keys: SHARED.filter(([key]) => key !== 'esc'), note: '' },
  check: { keys: SHARED.filter(([key]) => key !== 'esc'), note: '' },
  explanation: { keys: SHARED.filter(([key]) => key !== 'esc'), note: '' },
  campaign: { keys: SHARED.filter(([key]) => key !== 'esc'), note: '' },
};

export function help_sheet(kind: PageData['kind']): HTMLDialogElement {
  const { keys, note } = KEYS[kind];
  const close = h('button', { type: 'button' }, 'close');
  const sheet = h(
    'dialog',
    { class: 'help', 'aria-label': 'keyboard shortcuts' },
    h('h2', {}, 'Keyboard shortcuts'),
    h(
      'dl',
      {},
      ...keys.flatMap(([key, what]) => [h('dt', {}, h('kbd', {}, key)), h('dd', {}, what)]),
    ),
    h('p', { class: 'note' }, `${note} The URL stores the current view, so you can share it.`),
    close,
  );
  close.addEventListener('click', () => sheet.close());
  sheet.addEventListener('click', (event) => {
    if (event.target === sheet) sheet.close();
  });
  return sheet;
}

export interface Wiring {
  store: Store;
  tabs: Tab[];
  end: number;
  current(): View;
  search(): void;
  theme(): void;
  help: HTMLDialogElement;
}

export function listen(w: Wiring, signal: AbortSignal): void {
  addEventListener(
    'keydown',
    (event) => {
      const target = event.target as HTMLElement;
      if (
        event.ctrlKey ||
        event.metaKey ||
        event.altKey ||
        target.isContentEditable ||
        /^(INPUT|SELECT|TEXTAREA)$/.test(target.tagName) ||
        // Arrows scroll a table that has the focus.
        (event.key.startsWith('Arrow') && target.matches('.table'))
      )
        return;
      const done = press(target, event.key) || act(w, event.key, event.shiftKey);
      if (done) event.preventDefault();
    },
    { signal },
  );
}

// Marks in pictures are buttons that the browser does not know as such.
function press(target: Element, key: string): boolean {
  if (key !== 'Enter' && key !== ' ') return false;
  if (!(target instanceof SVGElement) || target.getAttribute('role') !== 'button') return false;
  target.dispatchEvent(new MouseEvent('click', { bubbles: true }));
  return true;
}

function act(w: Wiring, key: string, shift: boolean): boolean {
  const { store } = w;
  const { timeline } = w.current();
  if (w.help.open && key !== '?' && key !== 'Escape') return false;
  if (/^[1-9]$/.test(key)) {
    const view = w.tabs[Number(key) - 1];
    if (view) store.set({ view: view.id }, true);
    return !!view;
  }
  if (w.current().key?.(key)) return true;
  switch (key) {
    case '/':
      w.search();
      return true;
    case '?':
      if (w.help.open) w.help.close();
      else w.help.showModal();
      return true;
    case 'd':
      w.theme();
      return true;
    case 'Escape':
      store.set({ pick: null, seed: null, cursor: null });
      return false;
    case 'ArrowLeft':
    case 'ArrowRight':
      if (!timeline) return false;
      store.set({ cursor: step(w, key === 'ArrowRight' ? 1 : -1, shift) });
      return true;
    case '+':
    case '=':
      timeline?.zoom(1 / 1.6, timeline.cursor_time ?? undefined);
      return !!timeline;
    case '-':
      timeline?.zoom(1.6, store.state.cursor ?? undefined);
      return !!timeline;
    case '[':
    case ']':
      timeline?.pan(key === ']' ? 0.2 : -0.2);
      return !!timeline;
    case '0':
      timeline?.show_all();
      return !!timeline;
    default:
      return false;
  }
}

// A hundredth of what is shown, or, with shift, the next moment of the view.
function step(w: Wiring, way: 1 | -1, shift: boolean): number {
  const cursor = w.current().timeline!.cursor_time;
  const [low, high] = w.current().timeline!.window();
  const now = cursor ?? (way > 0 ? low : high);
  if (shift) {
    const moments = [...(w.current().moments?.() ?? [])].sort((a, b) => a - b);
    const next = way > 0 ? moments.find((t) => t > now) : moments.findLast((t) => t < now);
    return next ?? now;
  }
  return Math.round(Math.min(w.end, Math.max(0, now + (way * (high - low)) / 100)));
}
