// The playground as people use it: from a file, without a network, in two browsers.
import assert from 'node:assert/strict';
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import {
  BROWSERS,
  PLAYGROUND,
  built,
  digest_of,
  folder,
  launch,
  open,
  shell,
  skip,
  until,
} from './play.mjs';

const link = (values) => `${PLAYGROUND}#${new URLSearchParams(values)}`;
const written = (name) => pathToFileURL(join(folder, name)).href;
const ENDLESS = [
  ['set', 'timeline.T1.at=20000h'],
  ['set', 'limits={ virtual-time: 30000h, events: 100000000000 }'],
];

/** By the tab key, to what has that name. */
async function tab_to(page, name) {
  for (let i = 0; i < 100; ++i) {
    await page.keyboard.press('Tab');
    const focused = await page.evaluate(
      () => document.activeElement.ariaLabel ?? document.activeElement.innerText,
    );
    if (focused === name) return;
  }
  assert.fail(`the tab key does not reach ${name}`);
}

test('the file is under 4 MB', { skip }, () => {
  assert.ok(statSync(built('playground.html')).size < 4_000_000);
});

test('`play` opens its page, and refuses what a page cannot run', { skip }, async () => {
  const { stdout } = shell(`export BROWSER='cp %s opened.html'; rejoin play`);
  assert.match(stdout, /^results\/t0-t5\/.*\/playground.html\n$/);
  await until(() => existsSync(join(folder, 'opened.html')));
  writeFileSync(join(folder, 'plain.yaml'), 'format: 1\ntimeline: [write: key-1]\n');
  for (const [words, says] of [
    ['play plain.yaml --set cluster.system.handler=cat', /`handler` runs code on this machine/],
    [
      'run plain.yaml --set cluster.system.handler=cat --live',
      /`handler` runs code on this machine/,
    ],
    ['play plain.yaml t0-t5', /takes one scenario/],
    ['play plain.yaml --save plain.yaml', /is the scenario to play/],
    ['play --save plain.yaml/page.html', /cannot write/],
    ['play t0-t6', /did you mean `t0-t5`/],
  ]) {
    const { status, stderr } = shell(`rejoin ${words}`);
    assert.match(stderr, says);
    assert.equal(status, 2);
  }
});

for (const [name, program] of Object.entries(BROWSERS))
  describe(name, { skip: skip || (!program && 'it is not installed') }, () => {
    let browser;
    before(async () => (browser = await launch(name)));
    after(() => browser.close());

    async function visit(url, use, width) {
      const tab = await open(browser, url, width);
      try {
        await use(tab);
        assert.deepEqual(tab.complaints, []);
      } finally {
        await tab.page.close();
      }
    }

    // Firefox takes minutes for all of them, so it runs the others only in the nightly tier.
    const runs_all = name === 'chrome' || process.env.EVERY_BROWSER;
    for (const width of runs_all ? [1300, 390] : [1300])
      test(`at ${width} px, keys alone change the run, and its address shows it again`, async () => {
        const changed = digest_of('rejoin run t0-t5 --sync merkle --set timeline.T1.at=33s');
        let address;
        await visit(
          PLAYGROUND,
          async ({ page, digest, says }) => {
            assert.equal(await digest(), digest_of('rejoin run t0-t5'));
            await says('.wrong', /node-3 returned NOT FOUND for key-125/);
            await says('.legend', /path of the operation/);
            await tab_to(page, 'sync');
            await page.keyboard.type('m');
            await tab_to(page, 'T1 at');
            for (let i = 0; i < 3; ++i) await page.keyboard.press('ArrowRight');
            assert.equal(await digest(), changed);
            await tab_to(page, 'revert sync=merkle');
            await page.keyboard.press('3');
            await says('main', /skip idle/);
            assert.ok(
              await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
            );
            await until(async () =>
              /33s/.test((address = await page.evaluate(() => location.href))),
            );
          },
          width,
        );
        await visit(address, async ({ digest, says }) => {
          assert.equal(await digest(), changed);
          await says('main', /skip idle/);
        });
      });

    if (!runs_all) return;

    test('the text marks a mistake, completes it, and is saved with its changes', () =>
      visit(
        link({ scenario: 'typed.yaml', text: 'extends: builtin:base.yaml\n', set: 'seed=4' }),
        async ({ page, idle, says, digest, press }) => {
          await idle();
          await tab_to(page, 'Text');
          await page.keyboard.press('Enter');
          await tab_to(page, 'the scenario as text');
          await page.keyboard.press('ArrowDown');
          await page.keyboard.type('sync: merk');
          await says('.trouble', /typed.yaml:2:7: error: .*`merk`/);
          await says('.cm-lintRange-error', /^merk$/);
          await says('.cm-tooltip-autocomplete', /merkle/);
          await page.click('.cm-tooltip-autocomplete li');
          assert.equal(
            await digest(),
            digest_of('rejoin run t0-t5 --set name=typed --sync merkle --seed 4'),
          );
          await tab_to(page, 'revert seed=4');
          await press('Copy the command');
          await says('.said', /rejoin run typed.yaml --seed 4 --no-expect/);
          if (name !== 'chrome') return; // only that one is told where to save
          await press('Save the file');
          await until(() => statSync(join(folder, 'typed.yaml'), { throwIfNoEntry: false })?.size);
          assert.equal(digest_of('rejoin run typed.yaml'), await digest());
        },
      ));

    test('two strategies stand one above the other, and each can be looked at', () =>
      visit(link({ versus: 'merkle' }), async ({ page, says, digest }) => {
        await says('.versus', /fail\s+sync: none.*pass\s+sync: merkle/s);
        assert.equal((await page.$$('.versus canvas[data-frames]')).length, 2);
        await (await page.$$('.versus .quiet'))[1].click();
        await says('h1', /with merkle/);
        assert.equal(await digest(), digest_of('rejoin run t0-t5 --sync merkle'));
        await until(() => page.evaluate(() => /view=strip&run=versus/.test(location.hash)));
        await page.select('[aria-label=sync]', 'hook-copy');
        await says('h1', /with hook-copy/);
      }));

    test('a link of a cause stays in the run of the second strategy, also from an older address', async () => {
      const address = `${PLAYGROUND}#scenario=builtin:seed/t0-t5.yaml&set=sync=merkle&versus=none`;
      for (const view of ['', '&view=strip&pick=versus'])
        await visit(address + view, async ({ page, says, text }) => {
          if (!view) {
            await says('.versus', /pass\s+sync: merkle.*fail\s+sync: none/s);
            await page.$$eval('.versus .quiet', (all) => all[1].click());
          }
          await says('h1', /with none/);
          await page.$eval('[data-pin="2"]', (each) => each.click());
          await until(() => page.evaluate(() => /pick=pin-2/.test(location.hash)));
          await page.keyboard.press('Escape');
          await until(() => page.evaluate(() => !/pick=/.test(location.hash)));
          assert.match(await text('h1'), /with none/);
        });
    });

    test('a pass has the warnings of the terminal', () =>
      visit(`${PLAYGROUND}#scenario=t0-t5&set=sync=rejoin-sync`, ({ says }) =>
        says('.run-warnings', /Warning: rejoin-sync merges by version, but versions are off/),
      ));

    test('the key that is looked at stays through a repair, which a live report counts as a pass', () => {
      shell('rejoin run t0-t5 --out expects.html --live');
      return visit(`${written('expects.html')}#view=key`, async ({ page, idle, says }) => {
        await idle();
        await page.select('[aria-label=sync]', 'merkle');
        await says('.report .headline', /pass.*the checked invariants held/s);
        assert.equal(await page.$eval('main input', (box) => box.value), 'key-125');
      });
    });

    test('a typed link works, and controls lose nothing, also while the scenario is refused', () =>
      visit(
        `${PLAYGROUND}#scenario=t0-t5&set=sync=merkle+hook-copy&set=sync.merkle.jitter=7s`,
        async ({ page, idle, press, says }) => {
          const box = (label) => `input:not([type])[aria-label="${label}"]`;
          const value = (label) => idle().then(() => page.$eval(box(label), (each) => each.value));
          const enter = (label, text) =>
            idle().then(() =>
              page.$eval(
                box(label),
                (each, its) =>
                  Object.assign(each, { value: its }).dispatchEvent(new Event('change')),
                text,
              ),
            );
          await enter('latency: exponential', '3ms');
          await page.select('[aria-label="together with"]', 'rejoin-sync');
          assert.equal(await value('merkle jitter'), '7s');
          await enter('latency: floor', '1ms');
          await enter('latency: floor', '');
          assert.deepEqual(
            [await value('latency: exponential'), await value('latency: floor')],
            ['3ms', '200us'],
          );
          await enter('nodes', '2');
          await enter('T1 at', '60s');
          await press('timeline.T1.at=60s ×');
          assert.equal(await value('T1 at'), '30s');
          await press('Text');
          await says('.cm-content', /name: t0-t5/);
        },
      ));

    test('the search finds what `fuzz` finds, shows the first, and shrinks it', () =>
      visit(
        link({ set: 'timeline.T5.read.via={ pick: [node-1, node-2, node-3] }' }) +
          '&set=check=[no-stale-read]&set=timeline.T1.at=1s&set=expect.violates=[]',
        async ({ idle, press, says, text }) => {
          await idle();
          const command = (await text('footer code')).replace('run', 'fuzz');
          const { stdout } = shell(`${command} --runs 200 --no-shrink --save-dir ${name}`);
          const [tally, failed] = /(\d+) of 200 seeds failed/.exec(stdout);
          assert.ok(failed > 0 && failed < 200, tally);
          await press('Seeds');
          await press('Search seeds 1 to 200');
          await says('.tally', /of 200/);
          assert.equal(await text('.tally'), `${tally}.`);
          await says('footer', new RegExp(`seed ${/seed +(\d+), the first/.exec(stdout)[1]},`));
          await says('.finding', /Shrunk to \d nodes?, 1 key/);
          await press('Play the shrunk scenario');
          await says('.report', /fail.*Shrunk from seed/s);
        },
      ));

    test('an endless run can be stopped, says how far it came, and yields to a change', () =>
      visit(link(ENDLESS), async ({ press, says, digest }) => {
        await says('.running:not([hidden])', /events/);
        await press('Stop');
        await says(
          '.trouble',
          /Stopped at [\d.]+s of virtual time, after [\d,]+ events: cancelled/,
        );
        await press('Run again');
        await says('.running:not([hidden])', /events/);
        await press('Start over');
        assert.equal(await digest(), digest_of('rejoin run t0-t5'));
      }));

    test('a link that is refused can be mended, and its markup is text', () => {
      const markup = '<img src=x onerror=alert(1)></script>';
      return visit(
        link([
          ['set', `about=${markup}`],
          ['set', 'cluster.nodes=many'],
        ]),
        async ({ page, says, press, text, idle }) => {
          await says('.trouble', /error: .*many/);
          await press('Save the file');
          await says('.said', /has errors/);
          await press('cluster.nodes=many ×');
          await idle();
          assert.equal(await text('.about'), markup);
          assert.equal(await page.$('img'), null);
        },
      );
    });

    test('`play` and `--live` bring a file along, with all that it extends', async () => {
      writeFileSync(
        join(folder, 'under.1.yml'),
        '# </script> für $&\nextends: builtin:base.yaml\nseed: 3\n',
      );
      writeFileSync(join(folder, 'over.yaml'), 'extends: under.1.yml\nversions: timestamp\n');
      shell('rejoin play under.1.yml --sync merkle --save play.html');
      await visit(written('play.html'), async ({ digest, press, says }) => {
        assert.equal(await digest(), digest_of('rejoin run under.1.yml --sync merkle'));
        await press('Text');
        await says('.cm-content', /^# <\/script> für \$&\nextends/);
      });
      const run = 'rejoin run over.yaml --seed 9 --set timeline.T4.after=3s';
      const reported = digest_of(`${run} --out html=live.html --live`);
      await visit(written('live.html'), async ({ page, digest, text }) => {
        assert.equal(await digest(), reported);
        assert.equal(await text('.trouble'), '');
        await page.select('[aria-label=sync]', 'riak');
        assert.equal(await digest(), digest_of(`${run} --sync riak`));
      });
      shell(`sed s/${reported}/${'0'.repeat(32)}/ live.html > other.html`);
      await visit(written('other.html'), ({ says }) => says('.trouble', /replays it differently/));
    });
  });
