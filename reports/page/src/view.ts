// What the page asks of a view.

import type { Store } from './state';
import type { Timeline } from './timeline';

export interface View {
  element: HTMLElement;
  /** Follows the state. */
  update(): void;
  /** For panning and zooming with keys. */
  timeline?: Timeline;
  /** Moments that the cursor steps through with shift. */
  moments?(): number[];
  /** Keys of its own; true: it took this one. */
  key?(name: string): boolean;
}

/** Its view is made when it is first looked at. */
export interface Tab {
  id: string;
  title: string;
  make(store: Store): View;
}

export type Make<D> = (data: D, store: Store) => View;
