// The answer to the question of a comparison: its goal, the best candidate in each condition and why
// the others lose; and what the answer rests on.

import type { ComparisonData, Question } from '../data';
import { command, h } from '../dom';
import { plural } from '../format';
import { framed, plain_table, titled_row } from '../table';

export function recommendation(question: Question): HTMLElement {
  const rows = question.rows.map(([title, ...cells]) =>
    titled_row(
      title,
      cells.map((cell) => h('td', {}, cell)),
    ),
  );
  const table = framed(plain_table(null, question.heads, rows), question.costs);
  return h(
    'section',
    { class: 'recommendation', 'aria-labelledby': 'recommendation' },
    h('h2', { id: 'recommendation' }, 'Recommendation'),
    h('p', {}, question.goal),
    h('p', { class: 'finding calm' }, h('b', {}, question.answer)),
    table.element,
    question.scale > 1
      ? h('p', { class: 'note' }, 'All other values and charts on this page are estimates too.')
      : '',
    ...question.losers.map((sentence) => h('p', { class: 'note' }, sentence)),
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
