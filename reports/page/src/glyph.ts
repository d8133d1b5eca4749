// The mark of a strategy, the same wherever it is drawn: shape and colour say which one it is, how it is
// filled says what became of its promises.

import {
  symbol,
  symbolCircle,
  symbolDiamond,
  symbolSquare,
  symbolStar,
  symbolTriangle,
} from 'd3-shape';
import type { Standing } from './scope';
import { s } from './dom';
import { hue } from './theme';

const SHAPES = [symbolCircle, symbolSquare, symbolTriangle, symbolDiamond, symbolStar];

const STANDING: Record<Standing, string> = {
  kept: 'met its guarantees and passed every other check',
  unproven: 'failed no check, but has no guarantee that these runs tested',
  beside: 'violated no guarantee, but failed another check',
  broken: 'violated a guarantee',
};
export const FRONT_WORDS =
  'Pareto front: among the strategies that violated no guarantee, no other is significantly better in repair bytes, total stale time, time to converge or time unavailable without being worse in another of the four';

export const standing_words = (standing: Standing): string => STANDING[standing];

/** `size` is its width in pixels, around 0, 0. */
export function glyph(
  index: number,
  standing: Standing,
  size = 14,
  colour = hue(index),
): SVGGElement {
  const area = size * size * 0.72;
  const d = symbol(SHAPES[index % SHAPES.length], area)()!;
  const open = standing !== 'kept';
  return s(
    'g',
    { class: `glyph ${standing}` },
    s('path', {
      d,
      fill: open ? 'var(--page)' : colour,
      stroke: open ? colour : 'var(--page)',
      'stroke-width': open ? 2.4 : 1.2,
    }),
    standing === 'beside' ? s('circle', { r: size / 7, fill: colour }) : null,
    standing === 'broken'
      ? s('path', {
          class: 'cross',
          d: `M${-size * 0.62} ${-size * 0.62}L${size * 0.62} ${size * 0.62}M${size * 0.62} ${-size * 0.62}L${-size * 0.62} ${size * 0.62}`,
        })
      : null,
  );
}

/** The mark in a line of text. */
export const inline_glyph = (
  index: number,
  standing: Standing,
  colour = hue(index),
): SVGSVGElement =>
  s(
    'svg',
    { class: 'mark', viewBox: '-10 -10 20 20', width: 18, height: 18, 'aria-hidden': 'true' },
    glyph(index, standing, 13, colour),
  );
