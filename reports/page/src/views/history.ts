// The history of a project: for each folder its failures, each with a mark for every campaign, and
// its campaigns by commit.

import type { Make } from '../view';
import { command, h } from '../dom';
import { count, plural } from '../format';
import { framed, plain_table, titled_row } from '../table';

interface Campaign {
  id: number;
  /** UTC. */
  started: string;
  /** Of the project; may be empty. */
  commit: string;
  subject: string;
  /** Empty: it ran on one machine. */
  engine: string;
  state: 'running' | 'done' | 'stopped' | 'superseded' | 'killed';
  chunks: number;
  merged: number;
  ran: number;
  failed: number;
  per_second: number;
}

interface Failure {
  signature: string;
  state: 'open' | 'fixed' | 'returned' | 'undecided';
  verdict?: 'fail' | 'unknown';
  says: string;
  /** Runs its smallest file; empty: none is saved. */
  reproduce: string;
  /** `history` in words. */
  story: string;
  history: { kind: 'found' | 'fixed' | 'returned'; campaign: number }[];
  seen: { campaign: number; seeds: number }[];
}

export interface HistoryData {
  kind: 'history';
  rejoin: string;
  file: string;
  folders: { folder: string; campaigns: Campaign[]; failures: Failure[] }[];
}

/** Of the latest campaigns. */
const MARKS_MAX = 60;

function mark(failure: Failure, { id, commit }: Campaign): HTMLElement {
  const fails = failure.seen.some((each) => each.campaign === id);
  const fixed = failure.history.filter((turn) => turn.campaign <= id).at(-1)?.kind === 'fixed';
  const seen = failure.verdict === 'unknown' ? ['undecided', '?'] : ['fails', '✕'];
  const [state, sign] = fails ? seen : fixed ? ['fixed', '✓'] : ['not seen', '·'];
  const title = `campaign ${id}${commit && ` at ${commit}`}: ${state}`;
  return h('span', { 'data-state': state, role: 'img', 'aria-label': title, title }, sign);
}

function failure_of(failure: Failure, campaigns: Campaign[]): HTMLElement {
  return h(
    'article',
    { class: 'failure' },
    h('b', { 'data-state': failure.state }, failure.state),
    h(
      'div',
      {},
      h('h3', {}, failure.signature),
      h('p', {}, failure.says),
      h(
        'p',
        { class: 'lifeline' },
        ...campaigns.slice(-MARKS_MAX).map((each) => mark(failure, each)),
      ),
      h('p', { class: 'sub' }, failure.story),
      failure.reproduce && command(failure.reproduce),
    ),
  );
}

function speed(per_second: number): string {
  if (per_second === 0) return '-';
  const shown = per_second < 1 ? 1 / per_second : per_second;
  return `${shown < 10 ? shown.toFixed(1) : count(shown)} ${per_second < 1 ? 's/run' : 'runs/s'}`;
}

const COLUMNS: [title: string, style: string, text: (of: Campaign) => string][] = [
  ['started (UTC)', '', (of) => of.started],
  ['commit', '', (of) => `${of.commit} ${of.subject}`],
  [
    'state',
    '',
    (of) =>
      of.state +
      (of.engine && `, ${count(of.merged)} of ${plural(of.chunks, 'chunk')} on ${of.engine}`),
  ],
  ['seeds run', 'number', (of) => count(of.ran)],
  ['failed', 'number', (of) => count(of.failed)],
  [
    'failure rate',
    'number',
    (of) => `${Number(((100 * of.failed) / (of.ran || 1)).toPrecision(3))}%`,
  ],
  ['speed', 'number', (of) => speed(of.per_second)],
];

function table_of(campaigns: Campaign[]): HTMLElement {
  const heads = COLUMNS.map(([title, style]): [string, string] => [title, style]);
  const cells = (of: Campaign) =>
    COLUMNS.map(([, style, text]) => h('td', { class: style }, text(of)));
  const rows = campaigns.map((each) => titled_row(String(each.id), cells(each))).reverse();
  return framed(plain_table(null, ['#', ...heads], rows), 'Campaigns, newest first').element;
}

export function history_headline(data: HistoryData): HTMLElement {
  const failures = data.folders.flatMap((each) => each.failures);
  const campaigns = plural(data.folders.flatMap((each) => each.campaigns).length, 'campaign');
  const undecided = failures.filter((each) => each.state === 'undecided').length;
  const states = ['returned', 'open', 'fixed'].map(
    (state) => `${count(failures.filter((each) => each.state === state).length)} ${state}`,
  );
  return h(
    'div',
    { class: 'headline' },
    h('span', { class: 'verdict' }, 'history'),
    h('h1', {}, data.file),
    h(
      'p',
      {},
      `${campaigns}; failures: ${states.join(', ')}${undecided ? `; ${count(undecided)} undecided` : ''}`,
    ),
  );
}

export const project_history: Make<HistoryData> = (data) => ({
  element: h(
    'section',
    { class: 'view past', 'aria-label': 'history' },
    h(
      'p',
      { class: 'note' },
      'Each failure has one mark per campaign, oldest first: ✕ fails, ? undecided, ✓ fixed, · not seen.',
    ),
    ...data.folders.flatMap(({ folder, campaigns, failures }) => [
      h('h2', {}, folder),
      ...failures.map((each) => failure_of(each, campaigns)),
      table_of(campaigns),
    ]),
  ),
  update() {},
});

/** For the page of one campaign. */
export const regressions = (list: { signature: string; story: string }[] = []): HTMLElement[] =>
  list.map(({ signature, story }) =>
    h('p', { class: 'regression' }, h('b', {}, 'Regression: '), `${signature}, ${story}.`),
  );
