// A phone and a small desktop window: no column is cut, everything can be reached, and what was chosen or
// read is beside its picture.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fixture, launch, open, settle, write_page } from './page.mjs';

const PHONE = { viewport: { width: 390, height: 844 } };
const DESKTOP = { viewport: { width: 1300, height: 900 } };
const run = fixture('t0-t5.json');
let browser;
const url = {};
before(async () => {
  browser = await launch();
  url.run = write_page('widths-run', run).url;
  url.comparison = write_page('widths-comparison', fixture('comparison.json')).url;
  url.campaign = write_page('widths-campaign', fixture('campaign.json')).url;
});
after(() => browser?.close());

/** Of each table that is shown: its columns, those in view, and those that are in view only in part. */
const columns = (page) =>
  page.locator('.table').evaluateAll((boxes) =>
    boxes
      .filter((box) => box.clientWidth > 0)
      .map((box) => {
        const edge = box.getBoundingClientRect();
        const [first, ...others] = [...box.querySelectorAll('thead th')];
        const left = first.getBoundingClientRect().right;
        const in_view = others.filter((th) => {
          const place = th.getBoundingClientRect();
          return place.right > left + 1 && place.left < edge.right - 1;
        });
        const is_cut = (th) => {
          const place = th.getBoundingClientRect();
          return place.left < left - 1 || place.right > edge.right + 1;
        };
        const too_long = [...box.querySelectorAll('th, td')].filter((cell) => {
          const text = document.createRange();
          text.selectNodeContents(cell);
          return text.getBoundingClientRect().right > cell.getBoundingClientRect().right + 1;
        });
        const names = (cells) => cells.map((cell) => cell.textContent);
        return {
          all: names(others),
          seen: names(in_view),
          cut: names([...in_view.filter(is_cut), ...too_long]),
        };
      }),
  );

const no_column_is_cut = async (page, where) => {
  const tables = await columns(page);
  for (const { cut } of tables) assert.deepEqual(cut, [], where);
  return tables;
};

test('on a phone every node of the step table is reached by a button that says there is more', async () => {
  const { page, seen, close } = await open(browser, url.run, PHONE);
  const more = page.locator('.more');
  assert.match(await more.textContent(), /^\d more columns? →$/);
  const reached = new Set();
  for (let i = 0; i < 5; ++i) {
    const [table] = await no_column_is_cut(page, `stop ${i}`);
    for (const name of table.seen) reached.add(name);
    if (/first/.test(await more.textContent())) break;
    await more.click();
    await settle(page);
  }
  for (const { name } of run.nodes) assert.ok(reached.has(name), `${name} in ${[...reached]}`);
  // Back to where it began.
  await more.click();
  await settle(page);
  const [table] = await columns(page);
  assert.equal(table.seen[0], 'what happened');
  // Arrow keys do the same while the table has the focus, and leave the cursor in time alone.
  await page.locator('.table').focus();
  await page.keyboard.press('ArrowRight');
  await page.waitForFunction(() => document.querySelector('.table').scrollLeft > 50);
  assert.equal(await page.locator('.cluster h3').textContent(), 'The cluster at 58.869s');
  assert.deepEqual(seen.errors, []);
  await close();
});

test('no column of any table is cut, neither on a phone nor on a desktop', async () => {
  for (const size of [PHONE, DESKTOP])
    for (const [name, hash] of [
      ['run', ''],
      ['run', '#view=key'],
      ['comparison', ''],
      ['comparison', '#figure=difference'],
      ['campaign', ''],
    ]) {
      const { page, close } = await open(browser, url[name] + hash, size);
      const where = `${name}${hash} at ${size.viewport.width}`;
      const tables = await no_column_is_cut(page, where);
      assert.ok(tables.length > 0);
      assert.ok(tables.every((table) => table.seen.length > 0));
      // A page of columns further, they are whole as well.
      for (const more of await page.locator('.more:visible').all()) await more.click();
      await settle(page);
      await no_column_is_cut(page, `${where}, further right`);
      await close();
    }
});

test('on a phone the button leads to every column of every table', async () => {
  for (const name of ['comparison', 'campaign']) {
    const { page, close } = await open(browser, url[name], PHONE);
    const reached = (await columns(page)).map(() => new Set());
    for (let i = 0; i < 20; ++i) {
      (await columns(page)).forEach((table, t) => table.seen.forEach((one) => reached[t].add(one)));
      const further = page.locator('.more:visible').filter({ hasText: 'more column' });
      if ((await further.count()) === 0) break;
      await further.evaluateAll((all) => all.forEach((more) => more.click()));
      await settle(page);
    }
    const tables = await columns(page);
    tables.forEach(({ all }, t) => assert.deepEqual([...reached[t]].sort(), [...all].sort(), name));
    await close();
  }
});

test('on a desktop all columns are in view at once', async () => {
  for (const name of ['run', 'comparison', 'campaign']) {
    const { page, close } = await open(browser, url[name], DESKTOP);
    for (const { all, seen } of await columns(page)) assert.deepEqual(seen, all, name);
    assert.equal(await page.locator('.more:visible').count(), 0);
    await close();
  }
});

test('on a phone the names in the chart of growing cost are inside of the page', async () => {
  const { page, close } = await open(browser, url.comparison, PHONE);
  const right = await page
    .locator('text.end')
    .evaluateAll((all) => Math.max(...all.map((text) => text.getBoundingClientRect().right)));
  assert.ok(right > 0 && right <= 390 - 14, `${right}`);
  await close();
});

test('the step table says what reads returned, and which of them were stale', async () => {
  const { page, close } = await open(browser, url.run, DESKTOP);
  const row = page.locator('.steps tbody tr').last();
  assert.match(await row.textContent(), /read key-125 at node-3: NOT FOUND.*stale: key-125/);
  assert.equal(await page.locator('.steps td.text .bad').count(), 1);
  await close();
});

test('of many nodes those that are alike stand together, and who is worse off is named first', async () => {
  const many = structuredClone(run);
  const [first, , last] = many.nodes;
  many.nodes = Array.from({ length: 40 }, (_, i) => ({
    ...(i === 20 ? last : first),
    name: `node-${i + 1}`,
  }));
  for (const label of many.labels) {
    const [healthy, , worst] = label.nodes;
    label.nodes = many.nodes.map((_, i) =>
      i === 20 ? worst : { ...healthy, keys: healthy.keys + (i % 3) },
    );
  }
  for (const size of [PHONE, DESKTOP]) {
    const { page, close } = await open(browser, write_page('many', many).url, size);
    await no_column_is_cut(page, 'many nodes');
    const cell = page.locator('.steps tbody tr').last().locator('td').last();
    assert.deepEqual(await cell.locator('div').allTextContents(), [
      'node-21: 100 keys, 50 missing',
      'all others: 150 to 152 keys',
    ]);
    const [first] = await page.locator('.steps td:last-child').allTextContents();
    assert.equal(first, 'node-1 to node-40: 100 to 102 keys');
    await close();
  }
});

test('messages can be read beside the timeline, and each leads to what it says', async () => {
  const { page, seen, close } = await open(browser, `${url.run}#view=spacetime`, DESKTOP);
  const panel = page.locator('.details');
  const [picture, list] = [
    await page.locator('canvas').boundingBox(),
    await panel.locator('.messages').boundingBox(),
  ];
  assert.ok(list.x >= picture.x + picture.width, 'beside it');
  assert.ok(list.y >= picture.y && list.y < picture.y + picture.height, 'at its height');
  const items = panel.locator('.messages button');
  // Six messages, and the one that was never sent.
  assert.equal(await items.count(), 7);
  assert.match(await items.first().textContent(), /ClientRequest43\.795sclient-1 → node-1, took/);
  assert.match(await panel.locator('.messages .bad').textContent(), /never sent.*node-1 → node-3/);
  await items.nth(1).click();
  await settle(page);
  assert.match(await panel.locator('h3').textContent(), /ReplicaWrite/);
  await panel.getByText('all messages in view').click();
  await settle(page);
  assert.equal(await items.count(), 7);
  assert.deepEqual(seen.errors, []);
  await close();
});
