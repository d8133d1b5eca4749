// The answer to the question of a comparison: its goal, the best candidate in each condition and why
// the others lose; and what the answer rests on.

import type { ComparisonData, Question } from '../data';
import { command, h } from '../dom';
import { plural, sentence } from '../format';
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

function definitions(
  title: string,
  entries: [term: string, lines: string[]][],
): HTMLElement | null {
  const known = entries.filter(([, lines]) => lines.length > 0);
  if (known.length === 0) return null;
  const items = known.flatMap(([term, lines]) => [
    h('dt', {}, term),
    ...lines.map((line) => h('dd', {}, line)),
  ]);
  return h('div', {}, h('h3', {}, title), h('dl', {}, ...items));
}

function glossary(data: ComparisonData, question: Question): HTMLElement {
  const { candidates } = question.ranking[0];
  const strategies = new Map(candidates.map((each) => [each.strategy, each.settings ?? {}]));
  const of_strategy = ([name, settings]: [string, Record<string, string>]): [string, string[]] => {
    const words =
      question.strategy_words?.[data.strategies.findIndex((each) => each.name === name)] ?? [];
    const own = Object.entries(settings).map(([path, value]) => `${path}=${value}`);
    return [
      name,
      [...words.map(sentence), ...(own.length ? [`Settings: ${own.join(', ')}.`] : [])],
    ];
  };
  const of_incident = ({ name }: { name: string }): [string, string[]] => {
    const steps = question.incident_words?.[name];
    return [name, steps?.length ? [sentence(steps.join('; '))] : []];
  };
  return h(
    'div',
    { class: 'glossary' },
    definitions('The candidates', [...strategies].map(of_strategy)),
    definitions('The incidents', candidates[0].incidents.map(of_incident)),
  );
}

/** The answer names the winner. One table ranks the candidates, and the others are folded. */
export function recommendation(data: ComparisonData, question: Question): HTMLElement {
  const { heads, rows, caption } = question.candidates;
  const name = heads.lastIndexOf('candidate');
  const incidents = matrix(question);
  const is_risky = question.ranking.some((each) => each.risk);
  const reasons = incidents ? question.losers : [...question.losers, ...question.whys];
  const measured = text_table(
    result_first(heads, name),
    rows.map((row) => result_first(row, name)),
    caption,
  );
  const margins = text_table(question.heads, question.rows, 'The winner and the runner-up');
  return h(
    'section',
    { class: 'recommendation', 'aria-labelledby': 'recommendation' },
    h('h2', { id: 'recommendation' }, 'Recommendation'),
    h('p', {}, question.goal),
    h('p', { class: is_risky ? 'finding' : 'finding calm' }, h('b', {}, question.answer)),
    incidents ?? measured,
    ...question.warnings.map((text) => h('p', { class: 'finding' }, text)),
    question.scale > 1
      ? h('p', { class: 'note' }, 'All other values and charts on this page are estimates too.')
      : '',
    ...reasons.map((text) => h('p', { class: 'note' }, text)),
    h(
      'details',
      { class: 'measured' },
      h('summary', {}, 'Measurements and margins'),
      incidents && measured,
      margins,
    ),
    glossary(data, question),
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
