// The history of a project, as the program writes it (REJOIN names it).
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { test } from 'node:test';
import { launch, open, shot } from './page.mjs';

const skip = process.env.REJOIN ? false : 'REJOIN names no program';

test('both pages show a failure that was fixed and returned', { skip }, async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'rejoin-history-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  const rejoin = (words, commit = '') =>
    spawnSync(resolve(process.env.REJOIN), words.split(' '), {
      cwd,
      env: { REJOIN_PROJECT_COMMIT: commit },
    });
  const fuzz = 'fuzz t0-t5 --runs 1 --no-shrink --save-dir found --out campaign.html';
  rejoin(fuzz, 'one');
  // The fix is a saved file that passes.
  const slug = readdirSync(join(cwd, 'found')).find((name) => name.startsWith('replicas-converge'));
  const file = join(cwd, 'found', slug, 'schedule.yaml');
  const broken = readFileSync(file);
  writeFileSync(file, rejoin('list scenarios partition-rejoin').stdout);
  rejoin(`${fuzz} --sync rejoin-sync`, '<i>two</i>');
  writeFileSync(file, broken);
  rejoin(fuzz, 'three');
  assert.equal(rejoin('campaign report found --out history.html').status, 0);

  const browser = await launch();
  t.after(() => browser.close());
  const look = (name) => open(browser, pathToFileURL(join(cwd, name)).href);
  const story = 'found at one, fixed at <i>two</i>, returned at three';
  const { page, seen } = await look('history.html');
  await shot(page, 'history');
  assert.equal(await page.textContent('.failure .sub'), story);
  assert.equal(await page.textContent('.lifeline'), '✕✓✕');
  assert.equal(await page.textContent('.failure code'), `rejoin run found/${slug}/schedule.yaml`);
  assert.deepEqual(await page.locator('tbody th').allTextContents(), ['3', '2', '1']);
  assert.deepEqual(seen.errors, []);
  const campaign = await look('campaign.html');
  assert.equal(await campaign.page.textContent('.regression'), `Regression: ${slug}, ${story}.`);
});
