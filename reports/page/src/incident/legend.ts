// The legend of the timeline. A mark joins it when it is first drawn.

import { h } from '../dom';
import { colour } from '../theme';
import { ARROWS, MARKS, type Mark } from './marks';

const [WIDTH, HEIGHT] = [22, 14];

function entry(name: Mark): HTMLElement {
  const [says, paint] = MARKS[name];
  const ratio = window.devicePixelRatio || 1;
  const canvas = h('canvas', {
    width: WIDTH * ratio,
    height: HEIGHT * ratio,
    'aria-hidden': 'true',
  });
  const ctx = canvas.getContext('2d')!;
  ctx.scale(ratio, ratio);
  if (ARROWS.includes(name)) paint(ctx, 0, HEIGHT / 2, WIDTH, 0, 0);
  else paint(ctx, 0, 0, WIDTH, HEIGHT, 0.5);
  return h('li', { 'data-mark': name }, canvas, says);
}

export class Legend {
  readonly element = h('ul', { class: 'legend marks', 'aria-label': 'legend' });
  private readonly known = new Set<Mark>();
  private shown = '';

  add(marks: Iterable<Mark>): void {
    for (const each of marks) this.known.add(each);
    const content = `${this.known.size} ${colour('page')}`;
    if (content === this.shown) return;
    this.shown = content;
    const names = (Object.keys(MARKS) as Mark[]).filter((name) => this.known.has(name));
    this.element.replaceChildren(...names.map(entry));
  }
}
