// How soon a page opens and how long a frame takes while it zooms, for T0-T5 and for 100,000 operations
// on nine nodes. Both are measured in one browser, so their ratio holds on a busy machine too.
//
//   node bench/page.mjs REJOIN [PAGE.html...]
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { launch, open } from '../reports/page/test/page.mjs';

const ROUNDS = 5;
const [program, ...others] = process.argv.slice(2);
const folder = mkdtempSync(join(tmpdir(), 'rejoin-bench-'));

function write(name, scenario) {
  const file = join(folder, name);
  const done = spawnSync(program, ['run', scenario, '--out', `html=${file}`], { encoding: 'utf8' });
  if (done.status !== 0) throw new Error(`${scenario}: ${done.error ?? done.stdout + done.stderr}`);
  return file;
}

/** Runs in the page. A frame lasts from the page's first callback until the canvas has its pixels. */
async function zoom() {
  const canvas = document.querySelector('.timeline canvas');
  const frame = () => new Promise(requestAnimationFrame);
  await frame();
  await frame();
  const opened = performance.now();
  const frames = [];
  for (const key of `0${'+'.repeat(15)}${'-'.repeat(15)}`) {
    let began;
    requestAnimationFrame(() => (began = performance.now()));
    dispatchEvent(new KeyboardEvent('keydown', { key }));
    await frame();
    canvas.getContext('2d').getImageData(0, 0, 1, 1);
    frames.push(performance.now() - began);
  }
  return { opened, frames };
}

const quantile = (values, share) =>
  values.toSorted((a, b) => a - b)[Math.floor(share * (values.length - 1))].toFixed(0);

const large = fileURLToPath(new URL('page.yaml', import.meta.url));
const files = [write('t0-t5.html', 't0-t5'), write('100000-operations.html', large), ...others];
const browser = await launch();
const rows = {};
for (const file of files) {
  const rounds = [];
  for (let i = 0; i < ROUNDS; ++i) {
    const { page, close } = await open(browser, pathToFileURL(resolve(file)).href);
    rounds.push(await page.evaluate(zoom));
    await close();
  }
  const [opened, frames] = [
    rounds.map((each) => each.opened),
    rounds.flatMap((each) => each.frames),
  ];
  rows[basename(file)] = {
    MB: (statSync(file).size / 1e6).toFixed(1),
    'opens (ms)': quantile(opened, 0.5),
    'median frame (ms)': quantile(frames, 0.5),
    '95th percentile': quantile(frames, 0.95),
  };
}
console.table(rows);
await browser.close();
rmSync(folder, { recursive: true });
