// The whole run in a thin strip above the timeline. A frame marks the period in view, and a click
// or a drag moves it.

import type { RunData } from '../data';
import type { Store } from '../state';
import { h } from '../dom';
import { moment } from '../format';
import { colour } from '../theme';
import { font, type Scale } from '../timeline';
import type { LatencyPlot } from './latency_plot';
import type { Story } from './story';

const HEIGHT = 22;
const SLOTS = 400;

export class Overview {
  readonly element = h('canvas', { class: 'overview', role: 'img' });
  private scale: Scale | null = null;
  /** Of each outcome, the first operation in each slot of the run. */
  private readonly ticks: { is_ok: boolean; times: Float64Array }[];

  constructor(
    private readonly run: RunData,
    private readonly story: Story,
    plot: LatencyPlot,
    store: Store,
  ) {
    const slot = (at: number): number => Math.floor((SLOTS * at) / run.virtual_ns);
    this.ticks = plot.series.map(({ mark, times }) => ({
      is_ok: mark === 'ok',
      times: times.filter((at, i) => i === 0 || slot(at) !== slot(times[i - 1])),
    }));
    const move = (event: PointerEvent): void => {
      if (!this.scale || event.buttons !== 1) return;
      this.element.setPointerCapture(event.pointerId);
      const { left, right, from, to } = this.scale;
      const middle = ((event.offsetX - left) / (right - left)) * run.virtual_ns;
      const start = Math.max(0, Math.min(run.virtual_ns - (to - from), middle - (to - from) / 2));
      store.set({ from: start, to: start + (to - from) });
    };
    for (const type of ['pointerdown', 'pointermove'] as const)
      this.element.addEventListener(type, move);
  }

  draw(scale: Scale): void {
    const { run, story, element } = this;
    this.scale = scale;
    const ratio = window.devicePixelRatio || 1;
    element.width = scale.width * ratio;
    element.height = HEIGHT * ratio;
    element.ariaLabel = `The run lasts ${moment(run.virtual_ns)}. The timeline shows ${moment(
      scale.from,
    )} to ${moment(scale.to)}.`;
    const ctx = element.getContext('2d')!;
    ctx.scale(ratio, ratio);
    const x = (at: number): number =>
      scale.left + (at / (run.virtual_ns || 1)) * (scale.right - scale.left);
    const fill = (name: string, from: number, to: number, top: number, height: number): void => {
      ctx.fillStyle = colour(name);
      ctx.fillRect(x(from), top, Math.max(1.5, x(to) - x(from)), height);
    };
    fill('band', 0, run.virtual_ns, 0, HEIGHT);
    fill('accent-soft', scale.from, scale.to, 0, HEIGHT);
    for (const fault of run.faults ?? []) fill('step', fault.from, fault.to, 4, 5);
    for (const fault of story.faults) fill('fault-ink', fault.from, fault.to, 4, 5);
    for (const { is_ok, times } of this.ticks)
      for (const at of times) fill(is_ok ? 'faint' : 'bad', at, at, is_ok ? 16 : 11, is_ok ? 2 : 7);
    if (story.symptom) fill('bad', story.symptom.at, story.symptom.at, 0, HEIGHT);
    ctx.strokeStyle = colour('accent');
    ctx.strokeRect(x(scale.from), 0.5, Math.max(3, x(scale.to) - x(scale.from)), HEIGHT - 1);
    ctx.font = font(10.5);
    ctx.fillStyle = colour('muted');
    ctx.textAlign = 'right';
    ctx.textBaseline = 'middle';
    ctx.fillText('whole run', scale.left - 5, HEIGHT / 2, scale.left - 5);
  }
}
