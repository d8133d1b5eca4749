// Cycles and timelines, on the page of `rejoin check` and on that of a run.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { check_page, checked, cycle, timeline, with_transactions } from '../fixtures/diagrams.mjs';
import { fixture, launch, open, settle, shot, write_page } from './page.mjs';

const HOSTILE = '</script><img src=x onerror="window.broke = true">';

let browser;
before(async () => (browser = await launch()));
after(() => browser?.close());

const boxes = (page, selector) =>
  page.locator(selector).evaluateAll((all) => all.map((e) => e.getBoundingClientRect().toJSON()));

test('a check shows each edge of a cycle, and bars overlap only if they are concurrent', async () => {
  const cycles = [cycle(2, HOSTILE), cycle(20, '9'.repeat(300))];
  const short = [
    [0, 'write "x" 1', 1, 2],
    [1, 'write "x" 2', 3, null],
    [10, 'cas "x" [1 3] -> true', 4, 900],
    [1, `read "x" -> ${HOSTILE}`, 900, 901],
    [0, 'read "x" -> 1', 902, 903],
  ];
  const long = Array.from({ length: 20 }, (_, i) => [i % 3, `write ${i}`, 2 * i + 1, 2 * i + 4]);
  const data = check_page(
    checked('good.edn', [], [HOSTILE]),
    checked(HOSTILE, [cycles[0], timeline(short), timeline(long), cycles[1]]),
  );
  const { page, seen, close } = await open(browser, write_page('check', data).url);
  const texts = (selector) => page.locator(selector).allTextContents();
  assert.equal(await page.textContent('.headline'), 'fail2 filesfail: 1, pass: 1');
  assert.deepEqual(await texts('.checked-file > summary b'), [HOSTILE, 'good.edn']);
  await shot(page, 'check');
  await page.click('summary:text-is("cycle")');
  await page.click('summary:has-text("good.edn")');
  assert.ok((await page.textContent('.finding')).includes(HOSTILE));

  const edges = cycles.flatMap((each) => each.diagram.edges);
  assert.deepEqual(
    await texts('.edge :is(.edge-kind, p)'),
    edges.flatMap((edge) => [edge.kind, edge.says]),
  );
  assert.deepEqual(
    await texts('.txn code'),
    cycles.flatMap((each) => each.diagram.items.flatMap((item) => item.lines)),
  );
  assert.deepEqual(await texts('[data-culprit] code'), ['read "x" -> 1', 'write 19']);
  assert.match(await page.textContent('.op[data-unknown]'), /write "x" 2.*outcome unknown/);

  for (const width of [1280, 360]) {
    await page.setViewportSize({ width, height: 800 });
    await settle(page);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    const bars = await boxes(page, '.op');
    for (const operations of [short, long]) {
      const own = bars.splice(0, operations.length);
      for (const [i, a] of own.entries())
        for (const [j, b] of own.entries()) {
          const precedes = (operations[i][3] ?? Infinity) < operations[j][2];
          assert.equal(a.right <= b.left, precedes, `${i} before ${j} at ${width}`);
          const covers =
            a.right > b.left && b.right > a.left && a.bottom > b.top && b.bottom > a.top;
          assert.equal(covers, i === j);
        }
      assert.ok(own.at(-1).left >= 0 && own.at(-1).right <= width, 'the culprit is in view');
    }
  }
  await page.keyboard.press('d');
  await page.click('summary:text-is("cycle")');
  await shot(page, 'check-phone');
  assert.equal(await page.evaluate(() => window.broke), undefined);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('a run with transactions opens on its cycle, and lists them without a key', async () => {
  const data = with_transactions(fixture('t0-t5.json'));
  const { page, seen, close } = await open(browser, write_page('transactions', data).url);
  const texts = (selector) => page.locator(selector).allTextContents();
  const tabs = ['Violations', 'Timeline', 'Operations', 'Messages', 'Metrics'];
  assert.deepEqual(await texts('nav button'), tabs);
  assert.deepEqual(await texts('.txn b'), ['client-1/700', 'client-1/701']);
  await page.click('text=show messages');
  assert.equal(await page.getAttribute('nav [aria-current]', 'data-view'), 'spacetime');

  await page.fill('.search input', 'client-1/950');
  await page.keyboard.press('Enter');
  const found = await page.textContent('.transactions [aria-current] code');
  assert.equal(found, 'append 1 950, read 1 -> [950]');
  await page.check('.choice input');
  assert.deepEqual(await texts('.transactions b'), ['client-1/700', 'client-1/701']);
  await page.getByLabel('containing').fill('append 1 701');
  assert.deepEqual(await texts('.transactions b'), ['client-1/701']);
  await shot(page, 'transactions');
  await page.setViewportSize({ width: 360, height: 800 });
  await page.waitForFunction(() => document.documentElement.scrollWidth <= 360);
  assert.deepEqual(seen.errors, []);
  await close();
});
