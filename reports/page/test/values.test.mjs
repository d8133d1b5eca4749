// In generated runs, the words of the cluster's diagram for a copy are the answer to a direct read.
// The answers come from the run's exported history. PAGE_RUNS sets the number of runs.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { generated_run } from './generated_runs.mjs';
import { launch, open, settle, source } from './page.mjs';

const skip = process.env.REJOIN ? false : 'REJOIN names no program';
const RUNS = Number(process.env.PAGE_RUNS ?? 20);
const folder = mkdtempSync(join(tmpdir(), 'rejoin-values-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const { copies_of, copy_text } = await source('incident/copies.ts');

function run(number) {
  const { kind, scenario } = generated_run(number);
  writeFileSync(join(folder, 'run.yaml'), JSON.stringify(scenario));
  const words = ['run', 'run.yaml', '--out', 'html=run.html', '--out', 'jsonl=run.jsonl'];
  const done = spawnSync(resolve(process.env.REJOIN), words, { cwd: folder, encoding: 'utf8' });
  assert.ok([0, 1, 3].includes(done.status), `run ${number}: ${done.stderr}`);
  const read = (name) => readFileSync(join(folder, name), 'utf8');
  const history = read('run.jsonl')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  return {
    kind,
    data: JSON.parse(/id="rejoin-data">(.*?)<\/script>/s.exec(read('run.html'))[1]),
    reads: history.filter(
      (op) => op.op === 'direct-read' && ['value', 'not-found'].includes(op.result),
    ),
  };
}

/** Returns the texts that would be right. A tombstone is read as NOT FOUND too. */
function texts_for({ output, result }, kind) {
  if (result === 'not-found') return ['nothing', 'tombstone'];
  const all = [output ?? ''].flat();
  if (kind === 'set') return [`“${all.join(', ')}”`];
  return [all.map((each) => `“${each}”`).join(' and ') + (all.length > 1 ? ' (siblings)' : '')];
}

/** Returns the moments at which a copy may have been read: it is constant from each to the next. */
const moments_of = (read, held) => [
  read.call,
  ...held.map((each) => each.from).filter((at) => at > read.call && at <= read.return),
];

/** A node that resumes does all its waiting work in one instant, of which the page has the end. */
const spans_a_resume = ({ faults }, read) =>
  faults.some(
    ({ fault, nodes, to }) =>
      fault === 'pause' && nodes.includes(read.node) && read.call <= to && to <= read.return,
  );

test(`in ${RUNS} generated runs, the diagram has the values of direct reads`, { skip }, (t) => {
  const counts = { reads: 0, exact: 0 };
  const seen = new Set();
  const wrong = [];
  for (let number = 1; number <= RUNS; ++number) {
    const { kind, data, reads } = run(number);
    const operations = new Map(data.operations.map((op) => [op.id, op]));
    for (const read of reads) {
      const copies = copies_of(data, read.key);
      const node = data.hosts.indexOf(read.node);
      const shown = moments_of(read, copies.held[node]).map((at) =>
        copy_text(copies, operations, node, at),
      );
      const right = texts_for(read, kind);
      if (shown.length > 1 && spans_a_resume(data, read)) continue;
      if (!shown.some((text) => right.includes(text)))
        wrong.push(`run ${number}: ${read.id} read ${right[0]} at ${read.node}, not ${shown}`);
      ++counts.reads;
      if (shown.length === 1) ++counts.exact;
      seen.add(read.result === 'value' ? kind : shown[0]);
      if (shown[0].endsWith('(siblings)')) seen.add('several values');
    }
  }
  t.diagnostic(`${counts.reads} reads, ${counts.exact} of a copy that did not change meanwhile`);
  assert.deepEqual(wrong, []);
  assert.ok(counts.exact > 0.9 * counts.reads && counts.reads > 100 * RUNS);
  for (const each of ['register', 'counter', 'set', 'several values', 'leader', 'tombstone'])
    assert.ok(seen.has(each), each);
});

test('the diagram in a browser has those words', { skip }, async (t) => {
  const browser = await launch();
  t.after(() => browser.close());
  for (const number of [1, 2, 3, 5]) {
    const { kind, data, reads } = run(number);
    const { page, close } = await open(browser, pathToFileURL(join(folder, 'run.html')).href);
    for (const read of reads.filter((_, i) => i % 50 === 25)) {
      const node = data.hosts.indexOf(read.node);
      if (moments_of(read, copies_of(data, read.key).held[node]).length > 1) continue;
      const hash = `view=strip&key=${read.key}&cursor=${read.call}`;
      await page.evaluate(
        (text) =>
          new Promise((done) => {
            addEventListener('hashchange', done, { once: true });
            location.hash = text;
          }).then(() => {}),
        hash,
      );
      await settle(page);
      const shown = await page.locator('.now .copy-of').nth(node).textContent();
      const right = texts_for(read, kind).map((text) => `${read.key}: ${text}`);
      assert.ok(right.includes(shown.replace(' (older)', '')), `run ${number}, ${hash}: ${shown}`);
    }
    await close();
  }
});
