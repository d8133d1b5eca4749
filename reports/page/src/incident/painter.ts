// Paints one frame of the timeline. It notes the marks for the legend, and keeps labels apart.

import { Boxes } from '../boxes';
import { colour } from '../theme';
import { font, type Scale } from '../timeline';
import { MARKS, type Mark } from './marks';

const LINE = 14; // the height of a label

export interface Style {
  ink?: string;
  /** The colour behind the text. Without one, it lies on whatever is there. */
  ground?: string;
  is_bold?: boolean;
}

export class Painter {
  readonly used = new Set<Mark>();
  readonly boxes = new Boxes();
  /** `own` is the position of a pin's moment. */
  readonly labels: { text: string; left: number; right: number; y: number; own?: number }[] = [];
  private readonly texts: (() => void)[] = [];
  private readonly tips: { x: number; y: number; w: number; h: number; text: string }[] = [];

  constructor(
    readonly ctx: CanvasRenderingContext2D,
    readonly scale: Scale,
  ) {}

  /** The pixels of a period, clipped to the plot. Null if it is out of view. */
  span(from: number, to: number): [left: number, right: number] | null {
    const { scale } = this;
    if (to < scale.from || from > scale.to) return null;
    return [Math.max(scale.left, scale.x(from)), Math.min(scale.right, scale.x(to))];
  }

  mark(name: Mark, x: number, y: number, w = 0, h = 0, level = 0): void {
    this.used.add(name);
    MARKS[name][1](this.ctx, x, y, w, h, level);
  }

  tip(x: number, y: number, w: number, h: number, text: string): void {
    this.tips.push({ x, y, w, h, text });
  }

  tip_at(x: number, y: number): string | undefined {
    return this.tips.findLast((t) => x >= t.x && x <= t.x + t.w && y >= t.y && y <= t.y + t.h)
      ?.text;
  }

  width(text: string, { is_bold }: Style = {}): number {
    this.ctx.font = font(11.5, is_bold ? 600 : 400);
    return this.ctx.measureText(text).width + 6;
  }

  /** Shortens a text that is wider than `room`. */
  shortened(text: string, room: number, style: Style = {}): string {
    let cut = text;
    for (
      let keep = text.length;
      keep > 1 && this.width(cut, style) > room;
      keep = Math.floor(keep * 0.93)
    )
      cut = `${text.slice(0, keep - 1).trimEnd()}…`;
    return cut;
  }

  /** Puts the text at the first free one of `lefts`. False if none is free. */
  label(text: string, lefts: number[], y: number, style: Style = {}): boolean {
    const width = this.width(text, style);
    const left = lefts.find(
      (x) =>
        x >= this.scale.left - 1 &&
        x + width <= this.scale.width &&
        this.boxes.take(x, y - LINE / 2, x + width, y + LINE / 2),
    );
    if (left === undefined) return false;
    this.labels.push({ text, left, right: left + width, y });
    this.later(() => {
      const { ctx } = this;
      if (style.ground) {
        ctx.fillStyle = colour(style.ground);
        ctx.fillRect(left + 1, y - LINE / 2 + 1, width - 2, LINE - 2);
      }
      ctx.font = font(11.5, style.is_bold ? 600 : 400);
      ctx.textAlign = 'left';
      ctx.fillStyle = colour(style.ink ?? 'ink');
      ctx.fillText(text, left + 3, y + 0.5);
    });
    return true;
  }

  /** Puts the first of the texts that finds room between `left` and `right`. */
  label_within(
    texts: string[],
    left: number,
    right: number,
    y: number,
    style: Style = {},
  ): boolean {
    return texts.some((text) => {
      const lefts = [];
      const last = right - this.width(text, style);
      for (let x = left + 2; x <= last; x += 12) lefts.push(x);
      return this.label(text, lefts, y, style);
    });
  }

  /** Puts the text after the point x, or else before it, or else across it. */
  label_beside(full: string, x: number, y: number, style: Style = {}): boolean {
    const { left, width } = this.scale;
    const text = this.shortened(full, width - left, style);
    const own = this.width(text, style);
    const across = Math.max(left, Math.min(x - own / 2, width - own));
    return this.label(text, [x + 7, x - 7 - own, across], y, style);
  }

  /** It runs after all marks, so that no line crosses it. */
  later(paint: () => void): void {
    this.texts.push(paint);
  }

  finish(): void {
    this.ctx.textBaseline = 'middle';
    for (const paint of this.texts) paint();
  }
}
