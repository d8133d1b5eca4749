// Pages that the program writes (REJOIN names it) say only what happened: their warnings, the places
// of their pins, their faults, and their words for what they omit.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { launch, open, overlaps, settle, source, write_page } from './page.mjs';

const program = process.env.REJOIN ? resolve(process.env.REJOIN) : null;
const skip = program ? false : 'REJOIN names no program';
const folder = mkdtempSync(join(tmpdir(), 'rejoin-truth-'));
const PHONE = { viewport: { width: 390, height: 700 } };
const { story_of } = await source('incident/story.ts');
let browser;
let pages = 0;
before(async () => (browser = program && (await launch())));
after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

function save(name, text) {
  writeFileSync(join(folder, name), text);
  return name;
}

/** Runs a command, and returns its page and its terminal's text. */
function written(...words) {
  const file = join(folder, `${++pages}.html`);
  const options = { cwd: folder, encoding: 'utf8' };
  const done = spawnSync(program, [...words, '--out', `html=${file}`], options);
  assert.notEqual(done.status, 2, done.stderr);
  const data = JSON.parse(/id="rejoin-data">(.*?)<\/script>/s.exec(readFileSync(file, 'utf8'))[1]);
  return { url: pathToFileURL(file).href, data, terminal: done.stdout.replaceAll('\n  ', ' ') };
}
const failure = (name) => written('run', name, '--no-expect');

async function visit(url, use, options) {
  const { page, seen, close } = await open(browser, url, options);
  await settle(page);
  await use(page);
  assert.deepEqual(seen.errors, []);
  await close();
}

async function labels_of(page) {
  await settle(page);
  return JSON.parse(await page.getAttribute('.timeline canvas', 'data-labels'));
}

/** The pin of the first link whose text matches. */
function pin_of(run, pattern) {
  const index = run.causes[0].parts.findIndex(({ text, link }) => link && pattern.test(text));
  assert.ok(index >= 0, `${pattern} in ${run.causes[0].text}`);
  return story_of(run).pin_of[index];
}

/** Pins keep the order of time, and each stands at its moment, or has a line to it. */
async function assert_pins_at_their_times(page, run) {
  const pins = (await labels_of(page)).filter((each) => each.own !== undefined);
  const at = (label) => story_of(run).pins[label.text.slice(1) - 1].at;
  assert.equal(new Set(pins.map((each) => each.text)).size, story_of(run).pins.length);
  for (const a of pins) {
    const row = pins.filter((each) => each.y === a.y);
    assert.ok(Math.abs((a.left + a.right) / 2 - a.own) <= 17 * (row.length - 1) + 1, a.text);
    for (const b of row) assert.ok(at(a) >= at(b) || a.left < b.left, `${a.text} and ${b.text}`);
  }
}

test('the page has the warnings of the terminal', { skip }, async () => {
  for (const words of [
    ['t0-t5', '--sync', 'rejoin-sync', '--no-expect'],
    ['primary-unclean-election', '--no-expect'],
  ]) {
    const { url, terminal } = written('run', ...words);
    const lines = terminal.split('\n').filter((line) => /^(Warning|Not c)/.test(line));
    assert.ok(
      lines.some((line) => line.startsWith('Warning: ')),
      terminal,
    );
    await visit(url, async (page) => {
      const shown = await page.locator('.run-warnings > ul > li').allInnerTexts();
      assert.deepEqual(
        shown,
        lines.map((line) => line.replaceAll('`', '')),
      );
      assert.ok((await page.locator('.run-warnings code').count()) > 0);
    });
  }
});

test('a hint and its pin are on the node that stored it', { skip }, () => {
  const { url, data } = failure('sloppy-quorum-loses');
  assert.deepEqual(pin_of(data, /only as hints/).nodes, [0, 4]);
  return visit(url, async (page) => {
    const labels = await labels_of(page);
    const hints = labels.filter((each) => each.text.startsWith('stores a hint for'));
    const pins = labels.filter((each) => each.text === `#${pin_of(data, /only as hints/).number}`);
    assert.ok(pins.length > 0 && hints.length > 0, JSON.stringify(labels));
    for (const pin of pins) {
      assert.ok(
        hints.some((hint) => hint.y > pin.y && hint.y - pin.y < 40),
        JSON.stringify([pins, hints]),
      );
    }
    assert.equal(await page.locator('[data-mark=hint]').count(), 1);
  });
});

test('a link leads to the first time that it prints, and a lead-in has no pin', { skip }, () => {
  for (const name of ['primary-unclean-election', 'why-coordinated', 'why-clock-behind', 't0-t5']) {
    const { data } = failure(name);
    data.causes[0].parts.forEach(({ text, link }, i) => {
      const pin = story_of(data).pin_of[i];
      const printed = /\b(?:at|from|since) (\d+\.\d{3})s/.exec(text)?.[1];
      if (link && printed) assert.equal(Math.floor(pin.at / 1e6), Math.round(printed * 1000), text);
      if (/^Before that failover/.test(text)) assert.equal(pin, undefined);
    });
  }
  const { url } = failure('primary-unclean-election');
  return visit(url, async (page) => {
    const link = page.locator('.cause-link', { hasText: 'acknowledged at' }).first();
    const [time] = /[\d.]+s$/.exec(await link.innerText());
    await link.click();
    await settle(page);
    assert.equal(await page.locator('.cluster h3').innerText(), `The cluster at ${time}`);
  });
});

test('a crash whose outage the cause describes is a fault in the cause', { skip }, () => {
  const { data } = failure('why-coordinated');
  assert.match(data.causes[0].text, /node-3 was down/);
  const cited = [...story_of(data).faults].map((each) => each.what);
  assert.ok(cited.includes('node-3 crashes') && !cited.includes('node-1 crashes'), `${cited}`);
});

test('the timeline and the metrics count the same stale reads', { skip }, () =>
  visit(failure('t0-t5').url, async (page) => {
    await page.getByText('Stale reads: 1 of 1').waitFor();
    await page.click('nav [data-view=numbers]');
    await settle(page);
    const rows = await page.$$eval('.metrics dt', (all) =>
      all.map((each) => `${each.textContent}: ${each.nextElementSibling.textContent}`),
    );
    for (const row of ['stale reads: 1', 'stale reads of NOT FOUND: 1'])
      assert.ok(rows.includes(row), `${row} in ${rows}`);
    assert.ok(!rows.includes('stale reads: 0'));
  }),
);

test('on a phone, every link of the cause brings its pin into view', { skip }, () => {
  const { url, data } = failure('sloppy-quorum-loses');
  return visit(
    `${url}#view=numbers`,
    async (page) => {
      for (const { number } of story_of(data).pins) {
        await page
          .locator(`[data-pin="${number}"]`)
          .first()
          .evaluate((link) => {
            link.scrollIntoView({ block: 'end' });
            link.click();
          });
        const { y } = (await labels_of(page)).find((each) => each.text === `#${number}`);
        const top = await page.$eval('.timeline', (each) => each.getBoundingClientRect().top);
        assert.ok(top + y > 0 && top + y < PHONE.viewport.height, `pin ${number} at ${top + y}`);
      }
      await assert_pins_at_their_times(page, data);
    },
    PHONE,
  );
});

// It never syncs, and it does not replicate.
const SERVER = `import http.server, os
class Store(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        name = "/data" + self.path
        self.answer(200, open(name, "rb").read()) if os.path.exists(name) else self.answer(404)
    def do_PUT(self):
        with open("/data" + self.path, "wb") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        print("stored \`a\` and \`b\`", flush=True)
        self.answer(200)
    def answer(self, status, body=b""):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)
http.server.HTTPServer(("", 8080), Store).serve_forever()
`;

test(
  'the page of a server shows its story, its power loss and what it omits',
  { skip },
  async () => {
    save('server.py', SERVER);
    const { url, data } = failure(
      save(
        'server.yaml',
        `format: 1
cluster:
  nodes: 1
  system:
    program: python3 server.py
    ready: ":8080"
    read: "GET :8080/{key}"
    direct-read: "GET :8080/{key}"
    write: "PUT :8080/{key} {value}"
timeline:
  - { at: 5s, write: key-1..key-3 }
  - { at: 5500ms, crash: node-1, for: 500ms }
  - { at: 7s, crash: { target: node-1, of: process }, for: 100ms }
  - { at: 50s, write: key-4 }
check: [acknowledged-writes-survive]
`,
      ),
    );
    assert.match(data.causes[0].text, /the power failed/);
    const [power, process] = data.faults;
    assert.deepEqual(
      [power.what, process.what],
      ['the power fails on node-1', 'the process on node-1 crashes'],
    );
    assert.ok(data.labels.some((each) => each.what === power.what));
    const falls = data.nodes[0].spans.filter((each) => each.state === 'dead');
    assert.deepEqual(
      data.faults.map(({ from, to }) => [from, to]),
      falls.map(({ from, to }) => [from, to]),
    );
    const [from, to] = story_of(data).period;
    assert.ok(from > 4e9 && to < 10e9 && data.causes[0].at > 50e9, `${from} to ${to}`);
    await visit(`${url}#cursor=${power.from - 1000}`, async (page) => {
      await assert_pins_at_their_times(page, data);
      const texts = (await labels_of(page)).map((each) => each.text);
      assert.match(texts.join('\n'), /^at \d+\.\d+s: .*→$/m);
      assert.doesNotMatch(await page.locator('.now').innerText(), /fault|down/);
      assert.match(await page.locator('.log').innerText(), /stored `a` and `b`/);
    });

    const small = { ...data, sightings: data.sightings.filter(({ key }) => key !== 'key-2') };
    await visit(`${write_page('omitted', small).url}#key=key-2`, async (page) => {
      assert.match(await page.locator('.now').innerText(), /key-2: omitted from this page/);
      await page.click('nav [data-view=key]');
      await page.getByText('The copies of key-2 are omitted from this page.').waitFor();
    });
  },
);

test('backticks become code in every view, except in the values of users', { skip }, async () => {
  const file = save(
    'ticks.yaml',
    `format: 1
about: A test of \`about\`.
versions: hlc
conflict: set
timeline:
  - { add: { keys: key-1, element: "a\`b\`c" } }
  - { read: key-1 }
`,
  );
  await visit(`${written('run', file).url}#key=key-1`, async (page) => {
    assert.equal(await page.locator('.about code').innerText(), 'about');
    assert.match(await page.locator('.now').innerText(), /“a`b`c/);
  });
  for (const words of [
    ['run', 'primary-unclean-election', '--no-expect'],
    ['explain', 't0-t5', '--no-expect'],
    ['fuzz', 'primary-unclean-election', '--runs', '1', '--no-shrink', '-j', '1'],
  ])
    await visit(written(...words).url, async (page) => {
      for (const tab of [null, ...(await page.locator('nav [data-view]').all())]) {
        await tab?.click();
        await settle(page);
        assert.doesNotMatch(await page.locator('#page').innerText(), /`/, `${words}`);
      }
    });
});

test('on a phone, no buttons or ticks of a comparison overlap', { skip }, async () => {
  const vary = 'timeline.T4.after=1s,1500ms,2s,3s,5s,8s,13s,21s,100s';
  const { url } = written(
    ...['compare', 't0-t5', '--sync', 'none,merkle,rejoin-sync', '--set', 'versions=timestamp'],
    ...['--vary', vary, '--seeds', '1', '-j', '1'],
  );
  for (const hash of ['', '#pick=merkle&x=bytes&y=repair_bytes'])
    await visit(url + hash, async (page) => assert.deepEqual(await overlaps(page), []), PHONE);
});
