// The answer to the question of a comparison: its goal, the best candidate in each condition and why
// the others lose; and what the answer rests on.

import type { ComparisonData, Question } from '../data';
import { command, h } from '../dom';
import { plural } from '../format';
import { framed, plain_table, titled_row } from '../table';
import { matrix } from './matrix';

function text_table(heads: string[], texts: string[][], caption: string): HTMLElement {
  const rows = texts.map(([title, ...cells]) =>
    titled_row(
      title,
      cells.map((cell) => h('td', {}, cell)),
    ),
  );
  return framed(plain_table(null, heads, rows), caption).element;
}

/** A phone shows only three columns, so the first joins the condition and the name, and the result is next. */
function result_first(row: string[], name: number): string[] {
  return [row.slice(0, name + 1).join(', '), ...row.slice(-1), ...row.slice(name + 1, -1)];
}

export function recommendation(question: Question): HTMLElement {
  const { heads, rows, caption } = question.candidates;
  const name = heads.lastIndexOf('candidate');
  const incidents = matrix(question);
  const reasons = incidents ? question.losers : [...question.losers, ...question.whys];
  return h(
    'section',
    { class: 'recommendation', 'aria-labelledby': 'recommendation' },
    h('h2', { id: 'recommendation' }, 'Recommendation'),
    h('p', {}, question.goal),
    h('p', { class: 'finding calm' }, h('b', {}, question.answer)),
    incidents,
    ...question.warnings.map((sentence) => h('p', { class: 'finding' }, sentence)),
    text_table(
      result_first(heads, name),
      rows.map((row) => result_first(row, name)),
      caption,
    ),
    question.scale > 1
      ? h('p', { class: 'note' }, 'All other values and charts on this page are estimates too.')
      : '',
    ...reasons.map((sentence) => h('p', { class: 'note' }, sentence)),
    text_table(question.heads, question.rows, 'The winner and the runner-up'),
  );
}

export function assumptions(data: ComparisonData, question: Question): HTMLElement {
  return h(
    'section',
    { class: 'recommendation', 'aria-labelledby': 'assumptions' },
    h('h2', { id: 'assumptions' }, 'Assumptions'),
    h(
      'p',
      {},
      `Every candidate ran ${question.raced ? 'up to' : 'the same'} ${plural(data.seeds, 'seed')} of this scenario in a simulation, in which computation takes no time. The results hold for its sizes and rates.`,
    ),
    h('details', {}, h('summary', {}, 'The scenario'), h('pre', {}, question.settings)),
    h('p', {}, command(question.command)),
  );
}
