// A campaign, a page that was written wrongly, and text that means to be markup.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { fixture, format, launch, open, settle, write_page } from './page.mjs';

let browser;
before(async () => (browser = await launch()));
after(() => browser?.close());

test('a campaign gives each failure a command, and says what never happened', async () => {
  const data = fixture('campaign.json');
  const { page, seen, close } = await open(browser, write_page('campaign', data).url);
  const commands = await page.locator('.failure code').allTextContents();
  assert.deepEqual(commands.sort(), data.failures.map((f) => f.command).sort());
  assert.equal(await page.locator('.coverage td', { hasText: 'never' }).count(), 1);
  const unreached = await page.locator('.unreached dt').allTextContents();
  assert.deepEqual(
    unreached,
    data.unreached.map((u) => u.what),
  );
  const how = page.locator('.unreached dd');
  assert.ok(data.unreached.some((u) => u.how.includes('`')));
  assert.ok(!(await how.allTextContents()).join('').includes('`'));
  assert.ok((await how.locator('code').count()) > 0);
  assert.equal(await page.locator('.planted').count(), data.planted.length);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('a seed above 2^53 keeps its digits', async () => {
  const seed = '9007199254740993';
  const campaign = { ...fixture('campaign.json'), first: seed, rate: [{ seed, failed: 1 }] };
  campaign.failures[0].first = seed;
  for (const [data, expected] of [
    [{ ...fixture('t0-t5.json'), seed }, `seed ${seed},`],
    [{ ...fixture('comparison.json'), first_seed: seed, seeds: 3 }, `${seed} to 9007199254740995`],
    [campaign, 'first seen with seed 9,007,199,254,740,993'],
  ]) {
    const file = new URL(write_page('long-seed', data).url);
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(`"${seed}"`, seed));
    const { page, seen, close } = await open(browser, file.href);
    assert.ok((await page.locator('body').innerText()).includes(expected), expected);
    assert.deepEqual(seen.errors, []);
    await close();
  }
});

test('a share is shown as a percentage', () => {
  assert.equal(format.metric('load_excess_ppm', 125_000), '12.5%');
});

test('a metric is shown in its declared unit, whatever its name', async () => {
  const data = fixture('t0-t5.json');
  Object.assign(data.metrics, { elections: 7168, repair_bytes: 987_654 });
  Object.assign(data.units, { elections: 'bytes', repair_bytes: 'number' });
  const { page, close } = await open(browser, write_page('units', data).url);
  await page.click('[data-view=numbers]');
  assert.equal(await page.textContent('dt[title=elections] + dd'), '7 KiB');
  assert.equal(await page.textContent('dt[title=repair_bytes] + dd'), '987,654');
  await close();
});

test('text from a scenario stays text', async () => {
  const data = fixture('t0-t5.json');
  data.about =
    '</script><script>window.broke = true</script><img src=x onerror="window.broke = true">';
  data.labels[0].what = data.about;
  const { page, seen, close } = await open(browser, write_page('markup', data).url);
  assert.equal(await page.evaluate(() => window.broke), undefined);
  assert.equal(await page.locator('.about').first().textContent(), data.about);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('an empty run is shown without complaint', async () => {
  const data = fixture('t0-t5.json');
  const none = (columns) => Object.fromEntries(Object.keys(columns).map((name) => [name, []]));
  Object.assign(data, {
    operations: [],
    stores: [],
    violations: [],
    ghosts: [],
    keys: [],
    labels: [],
  });
  data.messages = none(data.messages);
  data.facts = none(data.facts);
  const { page, seen, close } = await open(browser, write_page('empty', data).url);
  for (const key of ['2', '3', '4', '1']) {
    await page.keyboard.press(key);
    await settle(page);
  }
  assert.deepEqual(seen.errors, []);
  await close();
});

test('a page without the document says so', async () => {
  const { url } = write_page('nothing', null);
  const page = await browser.newPage();
  await page.goto(url, { waitUntil: 'domcontentloaded' });
  assert.match(await page.locator('#page').textContent(), /cannot be shown/);
  await page.close();
});
