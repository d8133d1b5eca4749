// How much a search has checked: the main guarantees, and every invariant on request.

import type { CampaignData, Checked } from '../data';
import { h } from '../dom';
import { framed, numeric, plain_table, titled_row } from '../table';

function shares({ caption, columns, rows, notes }: Checked): HTMLElement[] {
  const sentence = (text: string): HTMLElement => h('p', { class: 'scope' }, text);
  if (rows.length === 0) return [caption, ...notes].filter(Boolean).map(sentence);
  const cell = (text: string): HTMLElement => h('td', { class: 'number' }, text);
  const body = rows.map(([name, ...cells]) => titled_row(name, cells.map(cell)));
  const table = plain_table(null, [columns[0], ...numeric(columns.slice(1))], body);
  return [framed(table, caption).element, ...notes.map(sentence)];
}

export function checked({ checked: brief, all_checked: all }: CampaignData): HTMLElement[] {
  if (!brief || !all) return [];
  const parts = shares(brief);
  if (all.rows.length > brief.rows.length || all.notes.length > brief.notes.length)
    parts.push(
      h('details', {}, h('summary', {}, 'All invariants and withdrawals'), ...shares(all)),
    );
  return parts.length ? [h('h2', {}, 'Invariants checked'), ...parts] : [];
}
