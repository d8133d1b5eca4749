// The timeline of a run. One time axis carries the faults, the clients' operations, the story of
// the failure and a lane for each node.

import type { Operation, RunData } from '../data';
import type { Store } from '../state';
import { linear } from '../axis';
import { answer } from '../condition';
import { h, s } from '../dom';
import { moment, plural } from '../format';
import { row_name } from '../paint';
import { Timeline, TOP, type Scale } from '../timeline';
import { home_moment } from './cluster';
import { FaultBands } from './fault_bands';
import { Lanes, worst_of } from './lanes';
import { LatencyPlot } from './latency_plot';
import { leaders_of, partition_in_question, type Leaders } from './leaders';
import { Legend } from './legend';
import { Overview } from './overview';
import { Painter } from './painter';
import { end_of, story_of } from './story';
import { StoryLayer, story_height } from './story_layer';

const TOUCHABLE = 300; // stale reads that get an element each; more are only drawn

/** Two runs that are drawn one above the other share their scales and their legend. */
export interface Shared {
  end: number;
  worst: number;
  legend: Legend;
}

export interface Picture {
  timeline: Timeline;
  overview: HTMLElement;
  legend: HTMLElement;
  /** It says what the view has no room for. */
  note: HTMLElement;
}

/** `open` is called with a stale read that the reader selects. */
export function picture(
  run: RunData,
  store: Store,
  open: (read: Operation) => void,
  shared?: Shared,
): Picture {
  const story = story_of(run);
  const faults = new FaultBands(run, story, TOP + 2);
  const plot_top = TOP + 4 + faults.height;
  const plot = new LatencyPlot(run, plot_top);
  const story_top = plot_top + plot.height;
  const lanes_top = story_top + story_height(story);
  const lanes = new Lanes(run, story, lanes_top, shared?.worst ?? worst_of(run));
  const bottom = lanes_top + lanes.height;
  const layer = new StoryLayer(run, story, { faults, plot, lanes }, story_top);
  const overview = new Overview(run, story, plot, store);
  const legend = shared?.legend ?? new Legend();
  const note = h('p', { class: 'note' });
  const stale = run.operations.filter((op) => op.stale);
  // The bands name the faults of a search better than their generated labels do.
  const steps = run.labels.filter((each) => !each.drawn);
  const leaders_by_key = new Map<string | null, Leaders>();
  let painter: Painter | undefined;

  function leaders(): Leaders {
    const { key } = store.state;
    if (!leaders_by_key.has(key))
      leaders_by_key.set(key, leaders_of(run, partition_in_question(run, key)));
    return leaders_by_key.get(key)!;
  }

  function add_targets(svg: SVGSVGElement, scale: Scale): void {
    const seen = stale.filter((op) => op.invoked >= scale.from && op.invoked <= scale.to);
    for (const op of seen.length > TOUCHABLE ? [] : seen) {
      const says = `stale read: ${op.via} returned ${answer(op)} for ${op.key} at ${moment(end_of(op))}`;
      const target = s(
        'circle',
        {
          class: 'stale-read',
          'data-hit': op.id,
          'data-focus': op.id,
          tabindex: 0,
          role: 'button',
          'aria-label': `${says}; show the history of the key`,
          cx: scale.x(op.invoked),
          cy: plot.y_of(end_of(op) - op.invoked),
          r: 11,
          onclick: () => open(op),
        },
        s('title', {}, says),
      );
      svg.append(target);
    }
  }

  const timeline = new Timeline({
    store,
    labels: steps,
    end: shared?.end ?? run.virtual_ns,
    name: 'faults, client operations and the condition of each node over time',
    home: () => (shared ? undefined : story.period),
    resting_cursor: shared ? undefined : home_moment(run),
    axis: () => linear,
    height: () => bottom,
    gutter: (width) => (width < 600 ? 60 : 72),
    draw(ctx, svg, scale, cursor) {
      painter = new Painter(ctx, scale);
      if (faults.height) row_name(ctx, 'faults', TOP + 11, scale.left - 6);
      if (plot.height && story.symptom) row_name(ctx, 'clients', story_top + 10, scale.left - 6);
      faults.draw(painter, bottom);
      const points = plot.draw(painter);
      lanes.draw(painter, leaders());
      layer.draw(painter, plot_top, bottom, store.state.pick);
      lanes.label(painter, leaders());
      cursor();
      painter.finish();
      add_targets(svg, scale);
      for (const [number, y] of layer.pin_rows)
        svg.append(
          s('rect', { 'data-pin-row': number, y: y - 8, width: 1, height: 16, fill: 'none' }),
        );
      overview.draw(scale);
      if (steps.some((each) => painter!.span(each.at, each.at))) painter.used.add('step');
      if (!shared || store.state.cursor !== null) painter.used.add('cursor');
      if (!shared) painter.used.add('overview');
      legend.add(painter.used);
      note.textContent = faults.omitted
        ? `${plural(faults.omitted, 'more fault')} in view: zoom in to see them.`
        : '';
      // The browser tests read what was drawn.
      Object.assign(ctx.canvas.dataset, {
        points,
        marks: [...painter.used].join(' '),
        labels: JSON.stringify(painter.labels),
        period: `${Math.round(scale.from)} ${Math.round(scale.to)}`,
      });
    },
    hover: (x, y, scale) =>
      x < scale.left - 10 ? null : (painter?.tip_at(x, y) ?? lanes.tip(y, scale.t(x), leaders())),
  });
  return { timeline, overview: overview.element, legend: legend.element, note };
}
