// What the tests of the playground share: the program, and the page in Chromium and in Firefox.
// Puppeteer drives them: Playwright needs a Firefox of its own.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import puppeteer from 'puppeteer-core';

export const built = (name) => new URL(`../../../build/wasm32/${name}`, import.meta.url);
export const PLAYGROUND = built('playground.html').href;
export const skip = !process.env.REJOIN
  ? 'REJOIN names no program'
  : !existsSync(built('playground.html')) && './dev playground was never run';

export const folder = mkdtempSync(join(tmpdir(), 'rejoin-play-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

/** A line for a shell in `folder`, where `rejoin` is the program. */
export const shell = (line) =>
  spawnSync('sh', ['-c', `rejoin() { "$0" "$@"; }; ${line}`, resolve(process.env.REJOIN)], {
    cwd: folder,
    encoding: 'utf8',
    maxBuffer: Infinity,
  });
export const digest_in = (text) => /digest +([0-9a-f]{32})/.exec(text)[1];
export const digest_of = (line) => digest_in(shell(line).stdout);

const found = (...paths) => paths.find((path) => path && existsSync(path));
export const BROWSERS = {
  chrome: found(process.env.CHROMIUM, '/usr/bin/chromium', '/usr/bin/google-chrome'),
  firefox: found(process.env.FIREFOX, '/usr/bin/firefox-esr'),
};

/** Neither resolves a name. */
export const launch = (browser) =>
  puppeteer.launch({
    browser,
    executablePath: BROWSERS[browser],
    timeout: 120_000,
    args:
      browser === 'chrome'
        ? [
            '--disable-gpu',
            '--host-resolver-rules=MAP * ~NOTFOUND',
            ...(process.getuid() === 0 ? ['--no-sandbox'] : []),
          ]
        : [],
    extraPrefsFirefox: { 'network.dns.disabled': true },
    ...(browser === 'chrome' && { downloadBehavior: { policy: 'allow', downloadPath: folder } }),
  });

/** Generous: a busy machine is slow, and what is tested is not how fast it is. */
export async function until(holds, what = holds) {
  for (const end = Date.now() + 120_000; Date.now() < end; await sleep(50))
    if (await holds()) return;
  throw new Error(`never: ${what}`);
}

export async function open(browser, url = PLAYGROUND, width = 1300) {
  const page = await browser.newPage();
  const complaints = [];
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('console', (line) => line.type() === 'error' && complaints.push(line.text()));
  page.on(
    'request',
    (asked) => /^(file|blob|data):/.test(asked.url()) || complaints.push(asked.url()),
  );
  await page.setViewport({ width, height: 800 });
  await page.goto(url, { timeout: 120_000 });
  const text = (selector) =>
    page.evaluate((s) => document.querySelector(s)?.innerText ?? '', selector);
  const idle = () => until(() => page.$('.stage[aria-busy=false]'));
  return {
    page,
    complaints,
    text,
    idle,
    says: (selector, pattern) => until(async () => pattern.test(await text(selector)), pattern),
    digest: () => idle().then(async () => digest_in(await text('footer'))),
    press: (name) =>
      page.$$eval(
        'button',
        (all, its) => all.find((each) => each.firstChild?.data === its).click(),
        name,
      ),
  };
}
