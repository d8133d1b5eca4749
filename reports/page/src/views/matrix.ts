// The matrix of candidates and incidents. On a phone, each row becomes a card, so that no result is
// out of view. A cell with a harm opens its cause.

import type { Candidate, Question } from '../data';
import { command, h } from '../dom';
import { metric } from '../format';
import { log_scale } from '../log_scale';
import { plain_table, titled_row } from '../table';

type Result = Candidate['incidents'][0];

/** Null if the question has no incidents. */
export function matrix(question: Question): HTMLElement | null {
  const names = question.ranking[0].candidates[0].incidents.map((each) => each.name);
  if (names.length === 0) return null;
  const cause = h('td', { colspan: names.length + 2 });
  const cause_row = h('tr', { class: 'cause' }, cause);
  let opened: HTMLElement | null = null;

  function toggle(button: HTMLElement, result: Result): void {
    opened?.setAttribute('aria-expanded', 'false');
    opened = opened === button ? null : button;
    if (!opened) return cause_row.remove();
    button.setAttribute('aria-expanded', 'true');
    cause.replaceChildren(
      h(
        'p',
        {},
        h('b', {}, `${result.name}: `),
        `${result.evidence || result.cause || result.result}.`,
      ),
      command(result.command),
    );
    button.closest('tr')?.after(cause_row);
  }

  function cell(result: Result): HTMLElement {
    if (result.result === 'ok') return h('td', { class: 'ok', 'data-head': result.name }, 'ok');
    const button = h('button', { type: 'button', 'aria-expanded': 'false' }, result.result);
    button.addEventListener('click', () => toggle(button, result));
    return h('td', { class: 'harm', 'data-head': result.name }, button);
  }

  const costs = question.ranking.flatMap(({ candidates }) =>
    candidates.map((each) => each.cost ?? 0),
  );
  const log = log_scale(costs, question.metric);
  const rows = question.ranking.flatMap(({ condition, candidates }) =>
    candidates.map(({ name, rank, cost, incidents }) =>
      titled_row([name, ...Object.values(condition)].join(', '), [
        h(
          'td',
          { class: `rank ${rank}` },
          h('b', {}, rank),
          ` ${metric(question.metric, cost).replace(' ', '\u00a0')}`,
          log?.bar(cost ?? 0),
        ),
        ...incidents.map(cell),
      ]),
    ),
  );
  return h(
    'div',
    { class: 'matrix' },
    plain_table(null, ['candidate', 'result and cost', ...names], rows),
    h(
      'p',
      { class: 'note' },
      `${question.matrix_caption}${
        log ? ' The lines show it on a logarithmic scale.' : ''
      } Select a harm to see its cause.`,
    ),
  );
}
