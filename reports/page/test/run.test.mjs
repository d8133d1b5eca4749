// A run, as people use it: it opens by itself, and leads from a stale read to the write it missed.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fixture, launch, open, settle, write_page } from './page.mjs';

let browser;
let url;
const data = fixture('t0-t5.json');
before(async () => {
  browser = await launch();
  url = write_page('t0-t5', data).url;
});
after(() => browser?.close());

const param = (page, name) =>
  page.evaluate((n) => new URLSearchParams(location.hash.slice(1)).get(n), name);
const view = (page) => page.locator('nav [aria-current]').getAttribute('data-view');

test('a page opens from a file, asks for nothing and complains of nothing', async () => {
  const { page, seen, close } = await open(browser, url);
  for (const id of ['key', 'spacetime', 'numbers', 'strip']) {
    await page.click(`nav [data-view=${id}]`);
    await settle(page);
    assert.equal(await view(page), id);
  }
  assert.deepEqual(seen.errors, []);
  assert.deepEqual(seen.requests, []);
  await close();
});

test('the steps T0 to T5 are shown with what each node held', async () => {
  const { page, close } = await open(browser, url);
  const rows = page.locator('table tbody tr');
  assert.deepEqual(await rows.locator('th button').allTextContents(), [
    'T0',
    'T1',
    'T2',
    'T3',
    'T4',
    'T5',
  ]);
  assert.match(await rows.nth(5).textContent(), /100 keys, 50 missing/);
  assert.match(await rows.nth(1).textContent(), /down, 100 keys on disk/);
  await close();
});

test('a click on the stale read leads to the write that it missed', async () => {
  const { page, close } = await open(browser, url);
  await page.locator('.stale-read').click();
  await settle(page);
  assert.equal(await view(page), 'key');
  assert.equal(await param(page, 'cursor'), '58869285838');
  assert.equal(await page.locator('.missed').getAttribute('data-missed'), 'client-1/125');
  assert.match(await page.locator('.finding').textContent(), /never reached it/);
  await page.evaluate(() => history.back());
  // The hashchange event can arrive several frames later on a busy machine.
  await page.locator('nav [aria-current][data-view=strip]').waitFor();
  await close();
});

test('the causal past of the violation comes first, and filters narrow and widen it', async () => {
  const { page, close } = await open(browser, `${url}#view=spacetime`);
  const note = page.locator('.wide > .note');
  assert.match(await note.textContent(), /^6 messages in view/);
  assert.match(await note.textContent(), /Omitted [\w ]+: 4,049 messages and [\d,]+ events/);
  await page.locator('[aria-label=show] [data-value=all]').click();
  await page.fill('.bar input[aria-label=key]', '');
  await page.locator('.bar input[aria-label=key]').blur();
  await settle(page);
  assert.match(
    await note.textContent(),
    new RegExp(`^${data.messages.sent.length} messages in view`),
  );
  await page.click('[data-purpose=consensus]');
  await settle(page);
  const consensus = data.purposes.indexOf('consensus');
  const left = data.messages.purpose.filter((p) => p !== consensus).length;
  assert.match(await note.textContent(), new RegExp(`^${left} messages in view`));
  await page.selectOption('select[aria-label=host]', 'node-3');
  await settle(page);
  const node = data.hosts.indexOf('node-3');
  const m = data.messages;
  const of_it = m.purpose.filter(
    (p, i) => p !== consensus && (m.from[i] === node || m.to[i] === node),
  );
  assert.match(await note.textContent(), new RegExp(`^${of_it.length} messages in view`));
  await close();
});

test('a link opens what it was copied from', async () => {
  const first = await open(browser, url);
  await first.page.click('nav [data-view=spacetime]');
  await first.page.click('[data-purpose=membership]');
  await first.page.locator('[aria-label=axis] [data-value=order]').click();
  await settle(first.page);
  await first.page.waitForFunction(() => location.hash.includes('order'));
  const link = first.page.url();
  await first.close();
  const second = await open(browser, link);
  assert.equal(await view(second.page), 'spacetime');
  assert.equal(
    await second.page.locator('[data-purpose=membership]').getAttribute('aria-pressed'),
    'false',
  );
  assert.equal(
    await second.page.locator('[data-value=order]').getAttribute('aria-pressed'),
    'true',
  );
  await second.close();
  const broken = await open(browser, `${url}#view=nothing&cursor=x&key=%E0%A4%A&axis=up`);
  assert.equal(await view(broken.page), 'strip');
  assert.deepEqual(broken.seen.errors, []);
  await broken.close();
});

test('a chosen message is decoded, with what came before it', async () => {
  const { page, close } = await open(browser, url);
  const i = data.messages.kind.findIndex(
    (k, at) => data.kinds[k] === 'ReplicaWrite' && data.keys[data.messages.key[at]] === 'key-125',
  );
  await page.evaluate((at) => (location.hash = `view=spacetime&pick=m${at}`), i);
  await settle(page);
  const details = page.locator('.details');
  await details.locator('dt', { hasText: 'owners' }).waitFor();
  assert.match(await details.textContent(), /ReplicaWrite/);
  assert.match(
    await details.locator('.causes li').first().textContent(),
    /ClientRequest, client-1 to node-1/,
  );
  await close();
});

test('keys move the cursor, change views, search, and say what they do', async () => {
  const { page, close } = await open(browser, `${url}#cursor=1000000000`);
  await page.keyboard.press('Shift+ArrowRight');
  await settle(page);
  assert.match(await page.locator('.now').textContent(), /node-1: /);
  await page.waitForFunction(() => location.hash.includes('cursor=30000000000'));
  await page.keyboard.press('ArrowRight');
  await page.waitForFunction(() => location.hash.includes('cursor=306'));
  await page.keyboard.press('3');
  await settle(page);
  assert.equal(await view(page), 'spacetime');
  await page.keyboard.press('?');
  assert.ok(await page.locator('dialog.help').isVisible());
  await page.keyboard.press('Escape');
  await page.keyboard.press('/');
  await page.keyboard.type('key-7');
  await page.keyboard.press('Enter');
  await settle(page);
  assert.equal(await view(page), 'key');
  assert.equal(await param(page, 'key'), 'key-7');
  const before = await page.evaluate(() => document.documentElement.dataset.theme);
  await page.keyboard.press('d');
  assert.notEqual(await page.evaluate(() => document.documentElement.dataset.theme), before);
  await close();
});

test('nothing is wider than a phone, in any view', async () => {
  const { page, close } = await open(browser, url, { viewport: { width: 360, height: 740 } });
  for (const id of ['strip', 'key', 'spacetime', 'numbers']) {
    await page.click(`nav [data-view=${id}]`);
    await settle(page);
    assert.ok((await page.evaluate(() => document.documentElement.scrollWidth)) <= 360, id);
  }
  await close();
});

test('faults and crashes are drawn however many facts there are, each named where it is', async () => {
  const busy = structuredClone(data);
  const { at, host, kind, text } = busy.facts;
  // As many of less weight as would hide them all.
  const dull = busy.fact_kinds.push('RecordWritten') - 1;
  const facts = at.map((t, i) => [t, host[i], kind[i], text[i]]);
  for (let i = 0; i < 30_000; ++i) facts.push([(i * busy.virtual_ns) / 30_000, i % 3, dull, 0]);
  facts.sort((a, b) => a[0] - b[0]);
  busy.facts = {
    at: facts.map((f) => f[0]),
    event: facts.map((_, i) => i),
    host: facts.map((f) => f[1]),
    kind: facts.map((f) => f[2]),
    text: facts.map((f) => f[3]),
    key: facts.map(() => -1),
  };
  const { page, seen, close } = await open(
    browser,
    `${write_page('busy', busy).url}#view=spacetime&scope=all&axis=time&key=`,
  );
  await settle(page);
  const drawn = await page.$eval('canvas', (c) => ({ ...c.dataset }));
  const count = (name) => kind.filter((k) => busy.fact_kinds[k] === name).length;
  assert.equal(Number(drawn.grave), count('FaultInjected') + count('ProcessCrashed'));
  const crash = at[kind.findIndex((k) => busy.fact_kinds[k] === 'ProcessCrashed')];
  const named = drawn.named.split(', ').map((each) => each.split(' @ '));
  const place = Number(named.find(([name]) => name === 'crashes')[1]);
  assert.ok(Math.abs(place - crash / 1e6) < 2, `${place} ms`);
  assert.match(
    await page.locator('.wide > .note').textContent(),
    /[\d,]{5,} minor events are hidden/,
  );
  assert.deepEqual(seen.errors, []);
  await close();
});

test('a stale read names the value that it got, and opens with the space bar', async () => {
  const old = structuredClone(data);
  const read = old.operations.find((op) => op.stale);
  Object.assign(read, { result: 'value', value: 'v-old' });
  const { page, close } = await open(browser, write_page('old', old).url);
  assert.match(await page.locator('.card strong').textContent(), /returned “v-old” for key-125/);
  await page.locator('.stale-read').focus();
  // Drawn anew, it still has the focus.
  await page.keyboard.press('ArrowLeft');
  await settle(page);
  await page.keyboard.press(' ');
  await settle(page);
  assert.equal(await view(page), 'key');
  assert.equal(await page.evaluate(() => scrollY), 0);
  await close();
});

test('an operation that got no answer says so, and a refused one too', async () => {
  const unanswered = structuredClone(data);
  const [write] = unanswered.operations.filter((op) => op.key === 'key-125');
  const read = unanswered.operations.find((op) => op.stale);
  Object.assign(write, { returned: null, result: 'no-answer', via: 'node-3' });
  Object.assign(read, { result: 'unavailable', stale: false, missed: null, why: null });
  const { page, close } = await open(browser, write_page('unanswered', unanswered).url);
  await page.goto(`${page.url().split('#')[0]}#view=key&key=key-125`);
  await page.reload();
  await settle(page);
  const rows = page.locator('section[aria-label="one key"] tbody tr');
  assert.match(await rows.nth(0).textContent(), /no answer.*no answer/);
  assert.match(await rows.nth(1).textContent(), /refused/);
  assert.match(await page.locator('.operation text').first().textContent(), /: no answer$/);
  await close();
});

test('two reads that should have seen one write say so once', async () => {
  const twice = structuredClone(data);
  const read = twice.operations.find((op) => op.stale);
  const later = read.returned + 1e9;
  twice.operations.push({ ...read, id: 'client-1/999', invoked: later, returned: later + 1e6 });
  const { page, close } = await open(browser, write_page('twice', twice).url);
  await page.goto(`${page.url().split('#')[0]}#view=key&key=${read.key}`);
  await page.reload();
  await settle(page);
  assert.equal(await page.locator('path.missed').count(), 2);
  assert.equal(await page.locator('.missed-label').count(), 1);
  await close();
});
