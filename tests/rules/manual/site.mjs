// Builds the manual's site, and reads it in Chromium from file://, as a user without a network would.
// usage: site.mjs DIRECTORY. Exits with 77 (skipped) without Chromium or reports/page/node_modules.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const root = fileURLToPath(new URL('../../..', import.meta.url));

function skip(reason) {
  console.log(`skipped: ${reason}`);
  process.exit(77);
}

// Puppeteer, because Playwright does not run on Debian 12's Node.
function load_puppeteer() {
  try {
    return createRequire(join(root, 'reports/page/'))('puppeteer-core');
  } catch (error) {
    if (error.code !== 'MODULE_NOT_FOUND') throw error;
    return skip('run npm ci in reports/page first');
  }
}

const puppeteer = load_puppeteer();
const executablePath =
  [process.env.CHROMIUM, '/usr/bin/chromium', '/usr/bin/google-chrome'].find(
    (path) => path && existsSync(path),
  ) ?? skip('Chromium is not installed');

const built = spawnSync(
  'python3',
  ['-B', join(root, 'sim/install/site/build.py'), ...process.argv.slice(2)],
  { encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] },
);
assert.equal(built.status, 0, 'the site builds, and all of its links resolve');
const site = dirname(built.stdout.trim());

const pages = readdirSync(site, { recursive: true }).filter((name) => name.endsWith('.html'));
const html_of = (name) => readFileSync(join(site, name), 'utf8');
for (const name of pages) {
  const remote = /<(script|img|iframe|link)\b[^>]*\b(src|href)="(https?:)?\/\/[^>]*/;
  assert.equal(html_of(name).match(remote)?.[0], undefined, `${name} loads only local files`);
}

const browser = await puppeteer.launch({
  executablePath,
  args: [
    '--disable-gpu',
    '--disable-background-networking',
    '--disable-component-update',
    '--host-resolver-rules=MAP * ~NOTFOUND', // a mistaken request is recorded, but never sent
    ...(process.getuid() === 0 ? ['--no-sandbox'] : []),
  ],
});
const problems = [];
try {
  const page = await browser.newPage();
  page.setDefaultTimeout(120_000);
  await page.setViewport({ width: 1280, height: 900 });
  page.on('request', (request) => {
    if (!/^(file|data|blob|about):/.test(request.url())) problems.push(`request: ${request.url()}`);
  });
  page.on('requestfailed', (request) => problems.push(`missing: ${request.url()}`));
  page.on('pageerror', (error) => problems.push(String(error)));
  // The theme draws diagrams in closed shadow trees, which no selector can enter.
  await page.evaluateOnNewDocument(() => {
    const attach = Element.prototype.attachShadow;
    Element.prototype.attachShadow = function () {
      return attach.call(this, { mode: 'open' });
    };
  });

  await page.goto(pathToFileURL(join(site, 'index.html')).href);
  await page.type('.md-search__input', 'raft');
  const result = await page.waitForSelector('.md-search-result__link[href*="store/raft.html"]');
  await Promise.all([page.waitForNavigation(), result.evaluate((link) => link.click())]);
  assert.match(await page.title(), /Raft/, 'a search leads to the page');

  const diagram = await page.waitForSelector('div.mermaid >>> svg');
  const drawn = await diagram.evaluate((svg) => ({
    kind: svg.getAttribute('aria-roledescription'),
    height: svg.getBoundingClientRect().height,
  }));
  assert.ok(drawn.kind !== 'error' && drawn.height > 50, `a diagram is drawn: ${drawn.kind}`);

  for (const flag of ['--trace', '--no-expect', 'run --out']) {
    await page.goto(pathToFileURL(join(site, 'index.html')).href);
    await page.type('.md-search__input', flag);
    await page.waitForFunction(
      (text) => document.querySelector('.md-search-result__list').textContent.includes(text),
      {},
      flag.split(' ').at(-1),
    );
  }

  // The scheme follows the system on a later visit, and while a page is open.
  for (const [value, scheme, reloads] of [
    ['light', 'default', true],
    ['dark', 'slate', true],
    ['light', 'default', false],
    ['dark', 'slate', false],
    ['light', 'default', true],
  ]) {
    if (reloads) await page.goto('about:blank');
    await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value }]);
    if (reloads) await page.goto(pathToFileURL(join(site, 'index.html')).href);
    await page.waitForSelector(`body[data-md-color-scheme=${scheme}]`);
  }
} finally {
  await browser.close();
  assert.deepEqual(problems, [], 'no request leaves the machine, and nothing fails to load');
}
