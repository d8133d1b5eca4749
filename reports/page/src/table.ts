// Tables: in a box that never cuts a column, and sorted by a click on a column's head.

import { ascending, descending } from 'd3-array';
import { h, prose } from './dom';
import { count, plural } from './format';

/** A column title, alone or with the CSS class of the column. */
type Head = string | [title: string, style: string];

export function plain_table(name: string | null, heads: Head[], body: HTMLElement | HTMLElement[]) {
  const head = heads
    .map((each) => (typeof each === 'string' ? [each] : each))
    .map(([title, style]) => h('th', { scope: 'col', class: style }, title));
  const rows = Array.isArray(body) ? h('tbody', {}, ...body) : body;
  return h('table', { class: name }, h('thead', {}, h('tr', {}, ...head)), rows);
}

export const titled_row = (title: string, cells: HTMLElement[]): HTMLElement =>
  h('tr', {}, h('th', { scope: 'row' }, title), ...cells);

export const numeric = (titles: string[]): Head[] => titles.map((title) => [title, 'number']);

/** Counts, shaded on a logarithmic scale. `heads` starts with the title of the row names. */
export function heatmap(
  name: string,
  caption: string,
  heads: string[],
  rows: [string, number[]][],
) {
  const all = rows.flatMap(([, counts]) => counts);
  const most = Math.max(1, ...all);
  const never = all.filter((n) => n === 0).length;
  const cell = (n: number): HTMLElement => {
    const step = n ? String(Math.floor((Math.log1p(n) / Math.log1p(most)) * 4.999)) : 'none';
    return h('td', { class: 'number', 'data-step': step }, n ? count(n) : 'never');
  };
  const body = rows.map(([title, counts]) => titled_row(title, counts.map(cell)));
  const table = plain_table(name, [heads[0], ...numeric(heads.slice(1))], body);
  return framed(table, caption + (never ? `; ${plural(never, 'combination')} never occurred` : ''));
}

export interface Frame {
  element: HTMLElement;
  /** After its cells have changed. */
  fit(caption?: string): void;
}

/** Where the table is too wide for its box, only whole columns are in view, the first of them always; a
 *  button says how many more there are, and leads to them. */
export function framed(table: HTMLTableElement, caption = ''): Frame {
  const title = h('span');
  const more = h('button', { type: 'button', class: 'more', hidden: true });
  const box = h('div', { class: 'table', tabindex: 0, role: 'region' }, table);
  let width = 0;
  let column = 0; // pixels of every column but the first; 0: the whole table fits
  let shown = 0; // columns in view besides the first

  function fit(name = caption): void {
    caption = name;
    title.replaceChildren(...prose(caption));
    box.setAttribute('aria-label', caption);
    width = box.clientWidth;
    if (width === 0) return;
    const scrolled = box.scrollLeft;
    box.classList.remove('paged');
    column = 0;
    if (box.scrollWidth > width + 1) {
      const [head, ...others] = table.tHead!.rows[0].cells;
      const room = width - Math.min(head.offsetWidth, width * 0.35);
      const widest = Math.min(room / 2, Math.max(...others.map((cell) => cell.offsetWidth)));
      shown = Math.min(others.length, Math.max(1, Math.floor(room / widest)));
      column = Math.floor(room / shown);
      const first = width - column * shown;
      box.style.setProperty('--first', `${first}px`);
      box.style.setProperty('--all', `${first + column * others.length}px`);
      box.classList.add('paged');
      box.scrollLeft = scrolled;
    }
    tell();
  }

  const beyond = (): number =>
    column && Math.round((box.scrollWidth - width - box.scrollLeft) / column);
  function tell(): void {
    const right = beyond();
    box.classList.toggle('beyond', right > 0);
    more.hidden = right === 0 && (column === 0 || box.scrollLeft < column / 2);
    more.textContent = right ? `${plural(right, 'more column')} →` : '← first columns';
  }
  box.addEventListener('scroll', tell, { passive: true });
  more.addEventListener('click', () => {
    box.scrollTo({ left: beyond() ? box.scrollLeft + shown * column : 0 });
  });
  new ResizeObserver(() => {
    if (box.clientWidth !== width) fit();
  }).observe(box);
  return {
    element: h('div', { class: 'frame' }, h('div', { class: 'caption' }, title, more), box),
    fit,
  };
}

export interface Column<R> {
  name: string;
  help?: string;
  /** To sort by. */
  value(row: R): string | number | null;
  /** To show; the value unless given. */
  show?(row: R): string | Node;
  number?: boolean;
}

export interface Sheet {
  element: HTMLElement;
  /** After what the columns read has changed. It stays sorted as it was. */
  update(caption: string): void;
}

export function sheet<R>(columns: Column<R>[], rows: () => R[], sorted = 0, down = false): Sheet {
  const body = h('tbody');
  const heads = columns.map((column, i) => {
    const button = h('button', { type: 'button', title: column.help }, column.name);
    button.addEventListener('click', () => {
      down = sorted === i ? !down : !!column.number;
      sorted = i;
      fill();
    });
    return h('th', { scope: 'col', class: column.number ? 'number' : null }, button);
  });
  function fill(): void {
    heads.forEach((head, i) =>
      head.setAttribute('aria-sort', i !== sorted ? 'none' : down ? 'descending' : 'ascending'),
    );
    const { value } = columns[sorted];
    const by = down ? descending : ascending;
    // What has no value comes last either way.
    const order = [...rows()].sort((a, b) => {
      const [x, y] = [value(a), value(b)];
      if (x === null || y === null) return Number(x === null) - Number(y === null);
      return by(x, y);
    });
    body.replaceChildren(
      ...order.map((row) =>
        h(
          'tr',
          {},
          ...columns.map((column, i) => {
            const shown = column.show ? column.show(row) : String(column.value(row) ?? '');
            const name = column.number ? 'number' : null;
            return i === 0
              ? h('th', { scope: 'row', class: name }, shown)
              : h('td', { class: name }, shown);
          }),
        ),
      ),
    );
    frame.fit(caption);
  }
  let caption = '';
  const frame = framed(h('table', {}, h('thead', {}, h('tr', {}, ...heads)), body));
  return {
    element: frame.element,
    update(name) {
      caption = name;
      fill();
    },
  };
}

/** One that never changes. */
export function table<R>(
  caption: string,
  columns: Column<R>[],
  rows: R[],
  sorted = 0,
  down = false,
): HTMLElement {
  const made = sheet(columns, () => rows, sorted, down);
  made.update(caption);
  return made.element;
}
