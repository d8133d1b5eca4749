// What the tests share: a page filled as the program fills it, and a browser that asks for nothing.
import { mkdtempSync, readFileSync, writeFileSync, existsSync, mkdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { buildSync } from 'esbuild';
import { chromium, firefox } from 'playwright-core';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'rejoin-page-'));
const CHROMIUM_PATHS = [process.env.CHROMIUM, '/usr/bin/chromium', '/usr/bin/google-chrome'];
const FIREFOX_PATHS = [process.env.FIREFOX, '/usr/bin/firefox-esr'];

export const fixture = (name) => JSON.parse(readFileSync(join(root, 'fixtures', name), 'utf8'));

/** Imports a module of src that needs no browser. */
export function source(file) {
  const options = { bundle: true, write: false, format: 'esm' };
  const [{ text }] = buildSync({ entryPoints: [join(root, 'src', file)], ...options }).outputFiles;
  return import(`data:text/javascript,${encodeURIComponent(text)}`);
}

/** How the page writes numbers. */
export const format = await source('format.ts');
Object.assign(format.units, fixture('comparison.json').units);

/** The shell with everything in its place; the address of the file. */
export function write_page(name, data) {
  const part = (file) => readFileSync(join(root, file), 'utf8');
  const parts = {
    title: name,
    style: part('dist/page.css'),
    script: part('dist/page.js'),
    data: JSON.stringify(data).replaceAll('<', '\\u003c'),
  };
  const html = part('shell.html').replace(/\{\{(\w+)\}\}/g, (_, key) => parts[key]);
  const file = join(folder, `${name}.html`);
  writeFileSync(file, html);
  return { url: pathToFileURL(file).href, bytes: Buffer.byteLength(html) };
}

export const is_firefox = process.env.PAGE_BROWSER === 'firefox';

/** Playwright's channel for an unpatched Firefox also turns off its updates and telemetry. */
async function launch_firefox(executablePath, colour_scheme) {
  const browser = await firefox.launch({
    executablePath,
    channel: 'moz-firefox',
    firefoxUserPrefs: {
      'network.dns.disabled': true,
      'layout.css.prefers-color-scheme.content-override': colour_scheme === 'dark' ? 0 : 1,
    },
  });
  // Every new context emulates a colour scheme, with a command that Firefox ESR does not have yet.
  const session = browser._connection.toImpl(browser)._browserSession;
  const send = session.send.bind(session);
  session.send = async (method, ...rest) =>
    method === 'emulation.setMediaFeaturesOverride' ? {} : send(method, ...rest);
  return browser;
}

/**
 * Starts Chromium, or the system's Firefox if PAGE_BROWSER names it. Neither resolves a name.
 * Firefox keeps `colour_scheme`, whatever the options of a context say.
 */
export async function launch(colour_scheme = 'light') {
  const paths = is_firefox ? FIREFOX_PATHS : CHROMIUM_PATHS;
  const executablePath = paths.find((path) => path && existsSync(path));
  const name = is_firefox ? 'FIREFOX' : 'CHROMIUM';
  if (!executablePath) throw new Error(`no browser: install it, or name it in ${name}`);
  if (is_firefox) return launch_firefox(executablePath, colour_scheme);
  const args = [
    '--disable-gpu',
    '--disable-quic',
    '--disable-background-networking',
    '--disable-component-update',
    '--disable-sync',
    '--host-resolver-rules=MAP * ~NOTFOUND',
  ];
  return chromium.launch({ executablePath, args });
}

/** A tab that records every complaint, and every request for anything but the page. */
export async function open(browser, url, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  const page = await context.newPage();
  const seen = { requests: [], errors: [] };
  // Only Chromium reports the page's own file as a request.
  const is_own = (asked) => asked.startsWith('data:') || asked.split('#')[0] === url.split('#')[0];
  page.on('request', (request) => is_own(request.url()) || seen.requests.push(request.url()));
  page.on('console', (message) => {
    if (['error', 'warning'].includes(message.type())) seen.errors.push(message.text());
  });
  page.on('pageerror', (error) => seen.errors.push(String(error)));
  // Generous: a busy machine is slow, and what is tested is not how fast it is.
  page.setDefaultTimeout(120_000);
  await page.goto(url, { waitUntil: 'domcontentloaded', timeout: 120_000 });
  await page.waitForSelector('.view');
  return { page, seen, close: () => context.close() };
}

/** Two frames: the state has reached the views. */
export const settle = (page) =>
  page.evaluate(
    () => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))),
  );

/** Returns the pairs of visible controls, or of labels in one chart, that lie on each other. */
export const overlaps = (page) =>
  page.evaluate(() => {
    const groups = [
      [...document.querySelectorAll('button, select, input')].filter(
        (each) => !each.closest('.table'),
      ),
      ...[...document.querySelectorAll('svg')].map((svg) => [...svg.querySelectorAll('text')]),
    ];
    // In Firefox, the rectangle of a text includes its halo.
    const box_of = (element) => {
      if (!element.getBBox) return element.getBoundingClientRect();
      const { x, y, width, height } = element.getBBox();
      const corner = new DOMPoint(x, y).matrixTransform(element.getScreenCTM());
      return new DOMRect(corner.x, corner.y, width, height);
    };
    return groups.flatMap((group) => {
      const all = group
        .filter((each) => each.checkVisibility({ visibilityProperty: true }))
        .map((each) => [each.textContent, box_of(each)]);
      // Neighbours may share a border, and two lines of text their spacing.
      const meet = (a, b) =>
        Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1.5 &&
        Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4;
      const spilled = group.filter(
        (each) => each.matches('.segmented button') && each.scrollHeight > each.clientHeight + 1,
      );
      return [
        ...spilled.map((each) => `${each.textContent} is larger than its button`),
        ...all.flatMap(([text, box], i) =>
          all.slice(0, i).flatMap(([other, its]) => (meet(box, its) ? `${other} | ${text}` : [])),
        ),
      ];
    });
  });

export async function shot(page, name) {
  const shots = join(root, 'test', 'shots');
  mkdirSync(shots, { recursive: true });
  await page.screenshot({ path: join(shots, `${name}.png`), fullPage: true });
}
