// The checkup of a search: a row for each incident, with the command that runs it alone.

import type { CampaignData } from '../data';
import { command, h } from '../dom';
import { count, plural } from '../format';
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

/** The incidents that have a result, and those of them that failed. */
export function checkup_totals({ checkup: all = [] }: CampaignData) {
  const ran = all.filter((each) => each.outcome !== 'left-out' && each.outcome !== 'not-run');
  return { ran: ran.length, failed: ran.filter((each) => each.outcome === 'fail').length };
}

/** The start of the headline. It is empty if no incident ran. */
export function checkup_text(data: CampaignData): string {
  const { ran, failed } = checkup_totals(data);
  return ran ? `${count(failed)} of ${plural(ran, 'incident')} and ` : '';
}

export function checkup({ checkup: all = [] }: CampaignData): HTMLElement[] {
  if (all.length === 0) return [];
  const wanted = all.filter((each) => each.outcome !== 'left-out');
  const left_out = all.filter((each) => each.outcome === 'left-out');
  const table = (rows: Incident[], last: string): HTMLElement =>
    plain_table('checkup', ['incident', 'result', last], rows.map(row));
  const parts: HTMLElement[] = [h('h2', {}, 'Checkup')];
  if (wanted.length) parts.push(table(wanted, 'run it alone'));
  if (left_out.length) {
    const summary = h('summary', {}, `${plural(left_out.length, 'incident')} left out`);
    parts.push(h('details', {}, summary, table(left_out, 'why')));
  }
  return parts;
}
