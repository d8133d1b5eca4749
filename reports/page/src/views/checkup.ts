// The checkup of a search: a row for each incident, with the command that runs it alone.

import type { CampaignData } from '../data';
import { command, h } from '../dom';
import { plain_table } from '../table';

type Incident = NonNullable<CampaignData['checkup']>[0];

const RESULTS: Record<Incident['outcome'], [word: string, style: string]> = {
  pass: ['ok', 'good'],
  fail: ['FAIL', 'bad'],
  unknown: ['UNKNOWN', 'bad'],
  vacuous: ['VACUOUS', 'note'],
  'left-out': ['left out', 'note'],
  'not-run': ['not run', 'note'],
};

function row(each: Incident): HTMLElement {
  const [word, style] = RESULTS[each.outcome];
  const is_left_out = each.outcome === 'left-out';
  return h(
    'tr',
    {},
    h('th', { scope: 'row' }, each.story),
    h(
      'td',
      { title: each.says || null },
      h('b', { class: style }, word),
      !is_left_out && each.brief ? ` ${each.brief}` : null,
    ),
    h('td', {}, is_left_out ? each.says.replaceAll('`', '') : command(each.reproduce)),
  );
}

export function checkup({ checkup: all = [] }: CampaignData): HTMLElement[] {
  if (all.length === 0) return [];
  const rows = all.toSorted((a, b) => Number(!a.reproduce) - Number(!b.reproduce)).map(row);
  return [
    h('h2', {}, 'Checkup'),
    plain_table('checkup', ['incident', 'result', 'run it alone'], rows),
  ];
}
