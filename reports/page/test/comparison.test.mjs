// A comparison, as people use it: what it came to, who costs what, and one choice of a cell for all of it.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fixture, format, launch, open, settle, write_page } from './page.mjs';

const PHONE = { viewport: { width: 390, height: 844 } };
const data = fixture('comparison.json');
const names = data.strategies.map((s) => s.name);
const of_name = (name) => data.strategies.find((s) => s.name === name);
const other = data.strategies.find(
  (s) => s.name !== data.reference && s.cells[0].summary.repair_bytes.median,
);
const text = (page, selector) => page.locator(selector).first().textContent();
const param = (page, name) =>
  page.evaluate((n) => new URLSearchParams(location.hash.slice(1)).get(n), name);
const focused = (page) => page.evaluate(() => document.activeElement.getAttribute('data-strategy'));

let browser;
let url;
before(async () => {
  browser = await launch();
  url = write_page('comparison', data).url;
});
after(() => browser?.close());

/** The rows of the table below a heading, as lists of cells. */
const rows_of = (page, heading) =>
  page
    .locator(`section[aria-labelledby=${heading}] tbody tr`)
    .evaluateAll((rows) => rows.map((row) => [...row.children].map((cell) => cell.textContent)));

test('a question is answered first, as text, and fits a phone', async () => {
  const asked = structuredClone(data);
  asked.question = {
    goal: 'Goal: minimize repair bytes.',
    answer: 'Best by after: <b>hints</b> at 5m; merkle at 6h.',
    heads: ['after', 'best', 'repair bytes', '95% interval', 'runner-up', 'its cost'],
    rows: [['5m', 'hints', '2.1 KiB', '1.9 KiB..2.5 KiB', 'merkle', '20.5 KiB']],
    candidates: { heads: ['candidate', 'cost'], rows: [['hints', '2.1 KiB']], caption: 'Costs' },
    warnings: [],
    path_words: ['outage'],
    traffic: [
      {
        condition: '5m',
        bars: [
          {
            name: '<b>hints</b>',
            client: 10,
            replication: 20,
            upkeep: 30,
            repair: 40,
            total: 100,
            cross_zone: null,
          },
        ],
      },
    ],
    ranking: [{ condition: {}, candidates: [{ name: 'hints', ledger: null, incidents: [] }] }],
    metric: 'repair_bytes',
    limits: [],
    whys: [],
    losers: ['With 5m: merkle costs 9.9 times as much.'],
    disqualified: names.map((_, i) => (i === 1 ? [0] : [])),
    settings: `format: 1\nname: ${'long'.repeat(40)}\n`,
    command: 'rejoin compare outages.yaml --seeds 1..6',
  };
  const { page, close } = await open(browser, write_page('question', asked).url, PHONE);
  assert.equal(await text(page, '.comparison h2'), 'Recommendation');
  assert.equal(await text(page, '.recommendation .finding'), asked.question.answer);
  assert.deepEqual(await rows_of(page, 'recommendation'), [
    ...asked.question.candidates.rows,
    ...asked.question.rows,
  ]);
  assert.equal(await text(page, '.daily ol b'), '<b>hints</b>');
  const widths = await page
    .locator('.daily .stack i')
    .evaluateAll((all) =>
      all.map((each) => Math.round((10 * each.offsetWidth) / each.parentNode.offsetWidth)),
    );
  assert.deepEqual(widths, [1, 2, 3, 4]);
  assert.equal(await page.locator('.growing polyline').count(), names.length);
  assert.equal(await page.locator('.growing .cross').count(), 1);
  assert.equal(
    await text(page, 'section[aria-labelledby=assumptions] code'),
    asked.question.command,
  );
  for (const summary of await page.locator('.recommendation summary').all()) await summary.click();
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  await close();
});

test('its head says pass or fail, why, and that it was stopped; thresholds and baseline have tables', async () => {
  const judged = structuredClone(data);
  const [a, b] = names;
  judged.verdict = 'fail';
  judged.reasons = [`${a} was too slow`];
  judged.seeds_asked = judged.seeds + 5;
  judged.stopped = 'it was interrupted';
  const limit = { metric: 'repair_bytes', cell: 0, says: 'repair bytes: at most 4 KiB' };
  judged.thresholds = [
    { ...limit, strategy: a, actual: 2048, held: true },
    { ...limit, strategy: b, actual: 8192, held: false },
  ];
  const figure = { metric: 'repair_bytes', cell: 1, before: 1024, after: 2048, difference: 1024 };
  judged.baseline = {
    name: 'last-week',
    commit: 'abc1234',
    lacks: [b],
    notes: ['It lacks a metric.'],
    figures: [
      { ...figure, strategy: a, low: 1000, high: 1100, change: 'worse' },
      { ...figure, strategy: a, metric: 'stale_reads', low: 1, high: 2, change: 'slight' },
      { ...figure, strategy: a, metric: 'messages', low: 0, high: 0, change: 'same' },
    ],
  };
  const { page, seen, close } = await open(browser, write_page('judged', judged).url);
  assert.equal(await text(page, '.verdict'), 'fail');
  const head = await text(page, '.outcome');
  for (const part of [judged.about, judged.reasons[0], judged.stopped])
    assert.ok(head.includes(part), part);
  assert.ok(head.includes(`${judged.seeds} of the ${judged.seeds_asked} requested seeds`), head);
  const thresholds = await rows_of(page, 'thresholds');
  assert.deepEqual(thresholds[0].slice(0, 4), ['× missed', b, limit.says, '8 KiB']);
  assert.deepEqual(thresholds[1].slice(0, 4), ['✓ met', a, limit.says, '2 KiB']);
  const changes = await rows_of(page, 'baseline');
  assert.equal(changes.length, 2);
  assert.equal(changes[0].at(-1), data.cells[1]);
  assert.match(await text(page, 'section[aria-labelledby=baseline]'), /It lacks a metric/);
  assert.match(changes[1].join('|'), /less than 1%/);
  assert.match(changes[0].join('|'), /worse\|.*\|1 KiB\|2 KiB\|\+1.KiB \(\+1,?000.B to /);
  assert.match(
    await text(page, 'section[aria-labelledby=baseline]'),
    /1 measurement did not change/,
  );
  assert.deepEqual(seen.errors, []);
  await close();
});

test('every strategy has a mark of its own, and its promises show in it', async () => {
  const { page, seen, close } = await open(browser, url);
  const marks = await page.locator('.strategy').evaluateAll((all) =>
    all.map((g) => ({
      name: g.dataset.strategy,
      standing: g.querySelector('.glyph').classList[1],
      look: [
        // The first letters of the outline tell shapes from each other.
        g
          .querySelector('.glyph path')
          .getAttribute('d')
          .replace(/[\d.,-]+/g, ''),
        g.querySelector('.glyph').innerHTML.match(/#[0-9a-f]{6}/)[0],
      ].join(' '),
    })),
  );
  assert.deepEqual(marks.map((m) => m.name).sort(), [...names].sort());
  assert.equal(new Set(marks.map((m) => m.look)).size, names.length);
  for (const { name, standing } of marks) {
    const { broken, promises } = of_name(name).cells[0];
    const clean = promises === 'kept' ? 'kept' : 'unproven';
    const want = promises === 'broken' ? 'broken' : broken.length ? 'beside' : clean;
    assert.equal(standing, want, name);
  }
  assert.deepEqual(seen.errors, []);
  await close();
});

test('the table has one row for each strategy and cell, and calls no missing promise kept', async () => {
  const { page, seen, close } = await open(browser, `${url}#pick=hook-copy`);
  const rows = await rows_of(page, 'figures');
  assert.equal(rows.length, names.length * data.cells.length);
  for (const { name, cells } of data.strategies)
    cells.forEach(({ promises, front, summary }, cell) => {
      const row = rows.find((r) => r[0] === name + data.cells[cell]);
      assert.equal(row[1] === 'held', promises === 'kept', name);
      assert.equal(row[1] === 'none', promises === 'none', name);
      assert.equal(row[3], front ? 'yes' : '', name);
      const medians = data.metrics.map((m) => format.metric(m.name, summary[m.name].median));
      assert.deepEqual(row.slice(4), medians, name);
    });
  assert.match(await text(page, '.details'), /No guarantees/);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('the map and the chosen strategy follow the chosen cell', async () => {
  for (const cell of [0, data.cells.length - 1]) {
    const { page, seen, close } = await open(browser, `${url}#pick=${other.name}`);
    // It opens with the first cell.
    for (let i = 0; i < cell; ++i) await page.keyboard.press(']');
    await settle(page);
    assert.equal(Number(await param(page, 'cell')), cell);
    const outcome = other.cells[cell];
    const panel = await text(page, '.details');
    assert.ok(panel.includes(`with ${data.cells[cell]}`));
    const difference = outcome.summary.repair_bytes.difference;
    const shown = format.metric('repair_bytes', Math.abs(difference)).replace(' ', '\u00a0');
    assert.ok(panel.includes(shown), `${shown} in ${panel}`);
    const seeds = await page
      .locator('.details select option')
      .evaluateAll((all) => all.map((o) => o.value).filter(Boolean));
    const mine = other.points.filter((p) => p.cell === cell);
    assert.deepEqual(
      seeds,
      mine.map((p) => String(p.seed)),
    );
    const valid = data.strategies.flatMap((s) =>
      s.points.filter((p) => p.cell === cell && !p.invalid),
    );
    assert.equal(await page.locator('.seeds circle').count(), valid.length);
    assert.deepEqual(seen.errors, []);
    await close();
  }
});

test('who never got there stands in a band, with how many of its runs did', async () => {
  const late = structuredClone(data);
  const sum = late.strategies[0].cells[0].summary.converged_after_ns;
  Object.assign(sum, { median: null, p10: 5e6, p90: null, p99: null, n: 3, absent: 7 });
  const { page, seen, close } = await open(
    browser,
    `${write_page('late', late).url}#y=converged_after_ns`,
  );
  assert.equal(await page.locator('.strategy').count(), names.length);
  assert.ok((await page.locator('.map .tick').allTextContents()).includes('never'));
  const band = await page.locator('.field.never').first().boundingBox();
  for (const strategy of late.strategies) {
    const box = await page.locator(`[data-strategy="${strategy.name}"] .glyph`).boundingBox();
    const middle = box.y + box.height / 2;
    const inside = middle > band.y && middle < band.y + band.height;
    assert.equal(
      inside,
      strategy.cells[0].summary.converged_after_ns.median === null,
      strategy.name,
    );
  }
  assert.match(await text(page, `[data-strategy="${names[0]}"] text`), /reached in 3 of 10 runs/);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('keys choose a strategy, and the focus stays with it', async () => {
  const { page, close } = await open(browser, url);
  for (const key of ['Enter', ' ']) {
    await page.locator(`[data-strategy="${other.name}"]`).focus();
    const scrolled = await page.evaluate(() => scrollY);
    await page.keyboard.press(key);
    await settle(page);
    assert.equal(await focused(page), other.name);
    assert.equal(await page.evaluate(() => scrollY), scrolled);
    assert.ok((await text(page, '.details h3')).includes(other.name));
    await page.keyboard.press('Escape');
    await settle(page);
  }
  await page.keyboard.press('?');
  const keys = await text(page, 'dialog');
  assert.match(keys, /zoom the map/);
  assert.doesNotMatch(keys, /switch views/);
  await close();
});

test('each seed of the chosen strategy can be clicked, and a link shows the same run', async () => {
  const cell = data.cells.length - 1;
  const { page, close } = await open(browser, `${url}#cell=${cell}&pick=${other.name}`);
  for (const name of [...names, other.name]) {
    await page.evaluate((to) => (location.hash = to), `cell=${cell}&pick=${name}`);
    await page.waitForFunction(
      (n) => document.querySelector('.details h3').textContent === n,
      name,
    );
    const covered = await page.locator('.seeds .lit').evaluateAll(
      (all) =>
        all.filter((dot) => {
          const box = dot.getBoundingClientRect();
          const top = document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2);
          return !top.classList.contains('lit');
        }).length,
    );
    assert.equal(covered, 0, name);
  }
  const seed = await page.locator('.seeds .lit').last().getAttribute('data-seed');
  await page.locator('.seeds .lit').last().click();
  await settle(page);
  const { command } = other.points.find((p) => p.cell === cell && String(p.seed) === seed);
  assert.equal(await text(page, '.details .command code'), command);
  const link = page.url();
  await close();
  const again = await open(browser, link);
  assert.equal(await text(again.page, '.details .command code'), command);
  assert.equal(await again.page.locator('.seeds .chosen').getAttribute('data-seed'), seed);
  // A seed is of its cell: another cell lets go of it.
  await again.page.keyboard.press('[');
  await settle(again.page);
  assert.equal(await again.page.locator('.details .command').count(), 0);
  await again.close();
});

test('the map rings the strategies that the table has on the front, whatever its axes', async () => {
  const { page, close } = await open(browser, url);
  const rows = await rows_of(page, 'figures');
  for (const [cell, name] of data.cells.entries()) {
    const axes = cell === 1 ? '&x=messages&y=stale_reads' : '';
    await page.evaluate((to) => (location.hash = to), `cell=${cell}${axes}`);
    await page.waitForSelector(`.where [data-value="${cell}"][aria-pressed=true]`);
    await settle(page); // the map is drawn in the next frame
    const ringed = await page
      .locator('.strategy:has(.front)')
      .evaluateAll((all) => all.map((g) => g.dataset.strategy));
    const listed = names.filter((n) => rows.find((r) => r[0] === n + name)[3] === 'yes');
    assert.ok(listed.length > 0);
    assert.deepEqual(ringed, listed, name);
  }
  await close();
});

test('the map is looked at closer with keys and with a rectangle, and the address keeps it', async () => {
  const { page, seen, close } = await open(browser, url);
  const place = () => page.locator(`[data-strategy="${other.name}"] .glyph`).boundingBox();
  const before = await place();
  await page.keyboard.press('+');
  await settle(page);
  await page.waitForFunction(() => location.hash.includes('zoom='));
  await page.keyboard.press('0');
  await settle(page);
  assert.deepEqual(await place(), before);
  const [x, y] = [before.x + before.width / 2, before.y + before.height / 2];
  await page.mouse.move(x - 40, y - 40);
  await page.mouse.down();
  await page.mouse.move(x + 40, y + 40, { steps: 4 });
  await page.mouse.up();
  await settle(page);
  const map = await page.locator('.map').boundingBox();
  const now = await place();
  // It was in the middle of the rectangle, and is in that of the map.
  assert.ok(Math.abs(now.x + now.width / 2 - (map.x + map.width / 2)) < 60, JSON.stringify(now));
  assert.ok(Math.abs(now.y + now.height / 2 - (map.y + map.height / 2)) < 60, JSON.stringify(now));
  assert.match(await text(page, '.wide > .note'), /outside this part of the map/);
  await page.waitForFunction(() => location.hash.includes('zoom='));
  await page.keyboard.press('0');
  await page.waitForFunction(() => !location.hash.includes('zoom='));
  assert.deepEqual(await place(), before);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('with few seeds there are differences, and it says why there is no interval', async () => {
  const few = structuredClone(data);
  for (const strategy of few.strategies)
    for (const sum of Object.values(strategy.cells[0].summary))
      Object.assign(sum, { low: null, high: null, inconclusive: false, pairs: sum.pairs && 3 });
  const { page, close } = await open(browser, `${write_page('few', few).url}#pick=${other.name}`);
  assert.match(
    await text(page, '.differences caption'),
    /they need 6 pairs of runs, and there are 3/,
  );
  const shown = await page.locator('.differences tbody tr').count();
  const { summary } = other.cells[0];
  assert.equal(shown, Object.values(summary).filter((s) => s.difference !== null).length);
  await close();
});

test('growth is drawn for each strategy, and where no slope was fitted it says why', async () => {
  const grown = structuredClone(data);
  const { path } = grown.vary[0];
  grown.fits = [
    { strategy: other.name, metric: 'repair_bytes', path, exponent: 0.5, low: 0.4, high: 0.6 },
    { strategy: names[0], metric: 'repair_bytes', path, refused: 'a value is 0' },
  ];
  const { page, seen, close } = await open(browser, write_page('grown', grown).url);
  assert.equal(await page.locator('[data-growing]').count(), names.length);
  assert.equal(
    await page.locator(`[data-growing="${other.name}"] .glyph`).count(),
    grown.vary[0].values.length,
  );
  assert.equal(await page.locator('.growing .fit').count(), 1);
  const rows = await rows_of(page, 'growth');
  assert.deepEqual(rows[0], [other.name, '3.2×', '0.500.40 to 0.60']);
  assert.match(rows[1].join(), /no fit.*a value is 0/);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('each strategy has a strip of its stale copies, read at the cursor', async () => {
  const worst = data.strategies.map((s) => s.cells[0].curve).find((c) => Math.max(...c.copies) > 0);
  const peak = worst.copies.indexOf(Math.max(...worst.copies)) * worst.slot_ns;
  const { page, close } = await open(browser, `${url}#cursor=${peak - worst.slot_ns}`);
  assert.equal(await page.locator('.strips li').count(), names.length);
  await page.locator('.strips').focus();
  await page.keyboard.press('ArrowRight');
  await page.waitForFunction((t) => location.hash.includes(`cursor=${t}`), peak);
  const at = Number(await param(page, 'cursor'));
  for (const { name, cells } of data.strategies) {
    const { curve } = cells[0];
    const row = page.locator('.strips li').filter({ has: page.getByText(name, { exact: true }) });
    const copies = curve.copies[Math.floor(at / curve.slot_ns)];
    const rounded = copies >= 10 ? Math.round(copies) : Math.round(copies * 10) / 10;
    const shown = copies > 0 && rounded === 0 ? '< 0.1' : format.count(rounded);
    assert.equal(await row.locator('.value').textContent(), shown, name);
  }
  await close();
});

test('the strips are of the chosen cell, and give its peak, not its highest average', async () => {
  const cell = data.cells.length - 1;
  const { page, close } = await open(browser, `${url}#cell=${cell}`);
  for (const { name, cells } of data.strategies) {
    const row = page.locator('.strips li').filter({ has: page.getByText(name, { exact: true }) });
    const shown = format.count(cells[cell].peak);
    assert.equal(await row.locator('.value').textContent(), `up to ${shown}`, name);
  }
  const note = page.locator('section[aria-labelledby="curves"] .note');
  assert.ok((await note.textContent()).includes(`with ${data.cells[cell]}`));
  await close();
});

test('it fits a phone, in light and dark', async (t) => {
  for (const colorScheme of ['light', 'dark']) {
    const own = await launch(colorScheme);
    t.after(() => own.close());
    const { page, seen, close } = await open(own, `${url}#pick=${other.name}`, {
      viewport: { width: 390, height: 800 },
      colorScheme,
    });
    assert.equal(await page.getAttribute('html', 'data-theme'), colorScheme);
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 390);
    assert.deepEqual(seen.errors, []);
    assert.deepEqual(seen.requests, []);
    await close();
  }
});
