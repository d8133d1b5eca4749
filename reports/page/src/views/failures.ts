// The failures on the page of a search: those of its seeds, saved ones that still fail, and those
// of the command's other files. Each leads to the timeline of its run.

import type { CampaignData } from '../data';
import { command, h } from '../dom';
import { count, plural, seed_text } from '../format';

type Failures = CampaignData['failures'];
type Replayed = CampaignData['replayed'];

function body(
  data: CampaignData,
  file: number,
  title: string,
  of: NonNullable<Replayed>[0],
  origin: string,
): HTMLElement {
  const failure = `${file}/${of.signature}`;
  return h(
    'div',
    {},
    h(
      'h3',
      {},
      title,
      data.runs?.[failure] &&
        h(
          'a',
          { class: 'open-run', href: `#${new URLSearchParams({ failure })}` },
          'open the timeline →',
        ),
    ),
    h('p', {}, of.says),
    ...(of.cause ?? []).map((text) => h('p', {}, text)),
    h(
      'p',
      { class: 'sub' },
      origin + (of.command.includes(of.file) ? '' : `; saved as ${of.file}`),
    ),
    command(of.command),
  );
}

/** `file` counts the files of the command, as in CampaignData.runs. */
export function failure_articles(
  data: CampaignData,
  failures: Failures = [],
  file = 0,
): HTMLElement[] {
  return failures
    .toSorted((a, b) => b.seeds - a.seeds)
    .map((each) => {
      const incidents = each.incidents ?? [];
      const seed = `seed ${seed_text(each.first)}${each.mutant ? ' (a mutated input)' : ''}`;
      const first = incidents.length ? `in the incident ${incidents[0]}` : `with ${seed}`;
      const [runs, noun] = each.seeds ? [each.seeds, 'seed'] : [incidents.length, 'incident'];
      const origin = `first seen ${first}; ${each.shrunk ? `shrunk to ${each.shrunk}` : 'not shrunk'}`;
      return h(
        'article',
        { class: 'failure' },
        h('div', { class: 'big' }, h('b', {}, count(runs)), runs === 1 ? noun : `${noun}s`),
        body(data, file, each.invariant, each, origin),
      );
    });
}

export function replayed_articles(
  data: CampaignData,
  replayed: Replayed = [],
  file = 0,
): HTMLElement[] {
  if (replayed.length === 0) return [];
  return [
    h('h2', {}, 'Saved failures that still fail'),
    ...replayed.map((each) =>
      h(
        'article',
        { class: 'failure' },
        h('div', { class: 'big' }, 'saved'),
        body(data, file, each.signature, each, 'found by an earlier search'),
      ),
    ),
  ];
}

export function other_files(data: CampaignData): (HTMLElement | null)[] {
  const others = data.others ?? [];
  const passing = others.filter((each) => each.verdict === 'pass');
  return [
    ...others.flatMap((each, i) =>
      each.verdict === 'pass'
        ? []
        : [
            h(
              'h2',
              { class: 'other-file' },
              h('span', { class: `verdict ${each.verdict}` }, each.verdict),
              ` ${each.is_regression ? 'Regression' : 'Search of'} ${each.file}`,
            ),
            each.why_inconclusive
              ? h('p', {}, `No verdict, because ${each.why_inconclusive}.`)
              : null,
            ...failure_articles(data, each.failures, i + 1),
            ...replayed_articles(data, each.replayed, i + 1),
          ],
    ),
    passing.length
      ? h(
          'p',
          { class: 'note other-file' },
          `${plural(passing.length, 'other file')} passed: ${passing
            .map((each) => each.file)
            .join(', ')}.`,
        )
      : null,
  ];
}
