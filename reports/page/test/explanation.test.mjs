// The page of `rejoin explain`.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fixture, launch, open, shot, write_page } from './page.mjs';

let browser;
before(async () => (browser = await launch()));
after(() => browser?.close());

test('an explanation shows its four parts, and its text stays text', async () => {
  const data = fixture('explanation.json');
  data.chain[0].says = '</script><img src=x onerror="window.broke = true">';
  const { page, seen, close } = await open(browser, write_page('explanation', data).url);
  const texts = (selector) => page.locator(selector).allTextContents();
  assert.deepEqual(await texts('.why-faults [data-is=necessary] td:first-child'), data.causes[0]);
  assert.deepEqual(
    await texts('.why-chain td:last-child'),
    data.chain.map((link) => link.says),
  );
  const bars = await page
    .locator('.why-passed')
    .evaluateAll((all) => all.map((bar) => bar.getBBox().height > 0));
  assert.deepEqual(
    bars,
    data.curve.map((point) => point.passed > 0),
  );
  assert.equal(await page.locator('.why-last').count(), 1);
  assert.ok((await texts('.why-twin td:last-child')).includes('(removed)'));
  assert.equal(await page.evaluate(() => window.broke), undefined);
  assert.deepEqual(seen.errors, []);
  await shot(page, 'explanation');
  await page.setViewportSize({ width: 380, height: 800 });
  await page.waitForFunction(() => document.documentElement.scrollWidth <= 380);
  await close();
});
