// What a campaign never hit, and random beside guided search.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fixture, launch, open, write_page } from './page.mjs';

let browser;
before(async () => (browser = await launch()));
after(() => browser?.close());

test('a campaign shows what was never hit, its mutants, and both searches of a hunt', async () => {
  const data = fixture('campaign.json');
  data.failures[0].mutant = true;
  data.strikes = {
    faults: ['crash', '<b>mine</b>'],
    entered: { 'consensus: leading': 9, 'process: down': 4 },
    struck: { crash: { 'consensus: leading': 7 } },
  };
  const search = { bug: 'a-bug', of: 5, swarms: true };
  data.searches = [
    { ...search, guided: false, found: 2, median: 200, seconds: 2 },
    { ...search, guided: true, found: 5, median: 30, seconds: 0.3 },
  ];
  const { page, seen, close } = await open(browser, write_page('guidance', data).url);
  const texts = (selector) => page.locator(selector).allTextContents();
  assert.deepEqual(await texts('.strikes thead th'), ['phase', 'crash', '<b>mine</b>']);
  assert.deepEqual(await texts('.strikes td'), ['7', 'never', 'never', 'never']);
  assert.deepEqual(await texts('.searches td'), [
    '2/5',
    '> 200',
    '> 2.00 s',
    '5/5',
    '30',
    '0.30 s',
  ]);
  assert.equal(await page.locator('.failure', { hasText: 'a mutated input' }).count(), 1);
  assert.deepEqual(seen.errors, []);
  await close();
});

test('a checkup has a row for each incident, with the command that runs it alone', async () => {
  const data = fixture('campaign.json');
  const reproduce = 'rejoin run s.yaml --set incident=missed';
  data.checkup = [
    { story: 'a pause', outcome: 'left-out', brief: 'no', says: 'It is left out.', reproduce: '' },
    { story: 'a node returns', outcome: 'fail', brief: 'a write is lost', says: '', reproduce },
  ];
  data.failures = [{ ...data.failures[0], seeds: 0, incidents: ['missed'] }];
  const { page, seen, close } = await open(browser, write_page('checkup', data).url);
  assert.deepEqual(await page.locator('.checkup td').allTextContents(), [
    'FAIL a write is lost',
    `${reproduce}copy`,
    'left out',
    'It is left out.',
  ]);
  assert.equal(await page.locator('.failure', { hasText: 'in the incident missed' }).count(), 1);
  assert.deepEqual(seen.errors, []);
  await close();
});
