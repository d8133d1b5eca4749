// The first screen of a failure, as the program writes it (REJOIN names it): what the timeline draws,
// how the cause leads into it, the cluster at the cursor, a key's history, and the page of a search.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { launch, open, settle } from './page.mjs';

const program = process.env.REJOIN ? resolve(process.env.REJOIN) : null;
const skip = program ? false : 'REJOIN names no program';
const folder = mkdtempSync(join(tmpdir(), 'rejoin-incident-'));
const PHONE = { width: 390, height: 844 };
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

/** Opens the page of a command, and checks that nothing in it complains. */
async function visit(words, use, hash = '') {
  const file = join(folder, `${++pages}.html`);
  const done = spawnSync(program, [...words, '--out', `html=${file}`], {
    cwd: folder,
    encoding: 'utf8',
  });
  assert.ok(done.status <= 1, done.stderr);
  const { page, seen, close } = await open(browser, pathToFileURL(file).href + hash);
  await settle(page);
  await use(page);
  assert.deepEqual(seen.errors, []);
  await close();
}

async function drawn(page) {
  await settle(page);
  const { marks, labels, period, points } = await page.$eval('.timeline canvas', (c) => ({
    ...c.dataset,
  }));
  return {
    marks: marks.split(' '),
    labels: JSON.parse(labels),
    texts: JSON.parse(labels).map((each) => each.text),
    seconds: period.split(' ').map((ns) => ns / 1e9),
    points: Number(points),
  };
}

const SPLIT_BRAIN = ['run', 'cases/primary-behind-partition', '--no-expect'];
const text_of = (page, selector) => page.locator(selector).first().innerText();

test('a split brain shows the cut, both primaries and the write that was lost', { skip }, () =>
  visit(SPLIT_BRAIN, async (page) => {
    const { texts, marks, seconds } = await drawn(page);
    for (const text of [
      'the network splits into {node-3} | {node-1, node-2}',
      'cut off from node-1, node-2',
      'leads partition-0',
      'still believes that it leads partition-0',
    ])
      assert.ok(texts.includes(text), `${text} in ${texts}`);
    assert.ok(!texts.includes('cluster leader'));
    assert.ok(
      ['hop', 'stored', 'symptom', 'ok'].every((mark) => marks.includes(mark)),
      `${marks}`,
    );
    assert.ok(seconds[0] > 0 && seconds[0] < 5 && seconds[1] < 40, `${seconds}`);
    assert.equal(await page.locator('.cluster [data-cut=both]').count(), 2);
    assert.match(
      await text_of(page, '.now'),
      /node-2: ★ leads partition-0.*node-3: ☆ wrongly believes/s,
    );
  }),
);

test(
  'in every failure, labels keep apart, marks are in the legend, and links have pins',
  { skip },
  async () => {
    for (const name of [
      't0-t5',
      'cases/primary-behind-partition',
      'cases/why-clock-behind',
      'cases/dead-voters-count',
      'cases/hints-late-all-ack',
    ])
      await visit(['run', name, '--no-expect'], async (page) => {
        const pins = await page.$$eval('[data-pin]', (all) =>
          all.map((each) => `#${each.dataset.pin}`),
        );
        assert.ok(pins.length > 0, name);
        const { bottom } = await page.$eval('.legend', (each) =>
          each.getBoundingClientRect().toJSON(),
        );
        assert.ok(bottom < 900, `${name}: the legend ends at ${bottom}`);
        for (const size of [null, PHONE]) {
          if (size) await page.setViewportSize(size);
          const { labels, marks, texts } = await drawn(page);
          for (const pin of pins) assert.ok(texts.includes(pin), `${name}: ${pin}`);
          labels.forEach((a, i) => {
            const other = labels
              .slice(0, i)
              .find((b) => Math.abs(a.y - b.y) < 13 && a.left < b.right && b.left < a.right);
            assert.equal(other, undefined, `${name}: ${a.text}`);
          });
          const legend = await page.$$eval('[data-mark]', (all) =>
            all.map((each) => each.dataset.mark),
          );
          assert.deepEqual(
            marks.filter((each) => !legend.includes(each)),
            [],
            name,
          );
        }
        assert.ok(
          (await page.evaluate(() => document.documentElement.scrollWidth)) <= PHONE.width,
          name,
        );
      });
  },
);

test('a link of the cause moves the cursor to its place, from any view and zoom', { skip }, () =>
  visit(
    SPLIT_BRAIN,
    async (page) => {
      await page.locator('.cause-link', { hasText: '7.741s' }).click();
      const { seconds } = await drawn(page);
      assert.ok(seconds[0] < 7.741 && seconds[1] > 7.741);
      assert.equal(await text_of(page, '.cluster h3'), 'The cluster at 7.741s');
    },
    '#view=numbers&from=45000000000&to=46000000000',
  ),
);

test('the overview moves the period, `all` shows the run, and `reset` the incident', { skip }, () =>
  visit(SPLIT_BRAIN, async (page) => {
    const { seconds: home } = await drawn(page);
    const { width } = await page.locator('.overview').boundingBox();
    await page.locator('.overview').click({ position: { x: width - 20, y: 10 } });
    const { seconds: moved } = await drawn(page);
    assert.ok(moved[1] > 50 && Math.abs(moved[1] - moved[0] - (home[1] - home[0])) < 0.01);
    await page.getByText('all', { exact: true }).click();
    assert.deepEqual((await drawn(page)).seconds, [0, moved[1]]);
    await page.getByText('reset', { exact: true }).click();
    assert.deepEqual((await drawn(page)).seconds, home);
  }),
);

test('the cluster follows the cursor and the key, and can be played', { skip }, () =>
  visit(
    SPLIT_BRAIN,
    async (page) => {
      assert.equal(await page.locator('.cluster [data-cut]').count(), 0);
      assert.match(
        await text_of(page, '.now'),
        /node-3: ★ leads partition-0; key-1: “client-1\/1”/,
      );
      await page.selectOption('.cluster select', 'key-2');
      await settle(page);
      assert.match(await text_of(page, '.now'), /key-2: “client-1\/2”/);
      await page.click('.cluster .play');
      await page.locator('.cluster [data-cut]').first().waitFor({ state: 'attached' });
    },
    '#cursor=4900000000',
  ),
);

const SERVER = `import http.server, os, sys
class Store(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        name = "/data" + self.path
        self.answer(200, open(name, "rb").read()) if os.path.exists(name) else self.answer(404)
    def do_PUT(self):
        with open("/data" + self.path, "wb") as file:
            file.write(self.rfile.read(int(self.headers["Content-Length"])))
        print("<b>stored</b>", self.path, flush=True)
        self.answer(200)
    def answer(self, status, body=b""):
        self.send_response(status)
        self.end_headers()
        self.wfile.write(body)
http.server.HTTPServer(("", 8080), Store).serve_forever()
`;

test('the page of a server shows the power loss, the lost value and the log', { skip }, () => {
  save('server.py', SERVER);
  const file = save(
    'server.yaml',
    `format: 1
cluster:
  nodes: 1
  system: { program: python3 server.py, ready: ":8080", read: "GET :8080/{key}", write: "PUT :8080/{key} {value}" }
timeline: [{ at: 1s, write: key-1..key-3 }, { at: 2s, crash: node-1, for: 1s }, { at: 5s, read: key-1..key-3 }]
check: [no-stale-read]
`,
  );
  return visit(['run', file], async (page) => {
    const { texts, marks } = await drawn(page);
    assert.ok(texts.includes('loses it, not yet synced') && marks.includes('hop'), `${texts}`);
    assert.match(await text_of(page, '.main-cause'), /had not synced it when the power failed/);
    assert.doesNotMatch(await page.locator('#page').textContent(), /cause is unknown/);
    await page.locator('.cause-link').last().click();
    await settle(page);
    assert.match(await text_of(page, '.log'), /node-1 <b>stored<\/b> \/key-1/);
  });
});

const BUSY = `format: 1
cluster: { clients: 12 }
membership: { remove-after: never }
versions: timestamp
client: { write: one, read: one, timeout: 300ms }
timeline:
  - { at: 1s, background: true, workload: { keys: key-1, operations: 3000, clients: 12, think: 20ms } }
  - { at: 2s, pause: nodes, for: 2s }
check: [linearizable]
`;

test('a long history fits one screen, and opens on the proof of its violation', { skip }, () =>
  visit(
    ['run', save('busy.yaml', BUSY)],
    async (page) => {
      assert.ok((await page.evaluate(() => document.documentElement.scrollHeight)) < 1300);
      const { bottom } = await page.$eval('.legend', (each) =>
        each.getBoundingClientRect().toJSON(),
      );
      assert.ok(bottom < 900);
      const cause = await page.evaluate(
        () => JSON.parse(document.getElementById('rejoin-data').textContent).causes[0],
      );
      const bars = () => page.$$eval('.operation', (all) => all.map((each) => each.dataset.hit));
      assert.ok((await bars()).includes(cause.request) && (await bars()).length <= 12);
      await page.click('.unfold');
      await page.keyboard.press('0');
      await settle(page);
      assert.ok((await bars()).length > 1000);
      // Reads without an answer take no rows of their own.
      assert.ok((await page.locator('.timeline').boundingBox()).height < 800);
      await page.evaluate(() => (location.hash = 'view=violations'));
      await page.getByText('show causes').first().click();
      await settle(page);
      // The checker reports at the end of the run, but the view opens on the read.
      const times = await page
        .locator('.messages .when')
        .evaluateAll((all) => all.map((each) => parseFloat(each.textContent)));
      await page.waitForFunction((at) => location.hash.includes(`cursor=${at}`), cause.at);
      assert.ok(
        times.every((at) => Math.abs(at - cause.at / 1e9) < 3),
        `${times}`,
      );
      await page.click('nav [data-view=strip]');
      await page.keyboard.press('0');
      const { marks, points } = await drawn(page);
      assert.ok(marks.includes('unanswered') && points > 100 && points < 2500, `${points}`);
    },
    '#view=key',
  ),
);

test('write skew is drawn as a cycle, under its name', { skip }, () => {
  const file = save(
    'doctors.edn',
    `{:process 0, :type :ok, :value [[:w "ann" "on"] [:w "bob" "on"]]}
{:process 1, :type :ok, :value [[:r "bob" "on"] [:w "ann" "off"]]}
{:process 2, :type :ok, :value [[:r "ann" "on"] [:w "bob" "off"]]}`,
  );
  return visit(['check', file, '--consistency-models', 'serializable'], async (page) => {
    assert.match(await text_of(page, '.anomaly'), /^G2-item \(write skew\) in this order/);
    assert.deepEqual(await page.locator('.cycle .edge-kind').allTextContents(), ['rw', 'rw']);
  });
});

test('a search opens each failure as a timeline, and shows a failing regression', { skip }, () => {
  const regression = save(
    'bad.yaml',
    'extends: builtin:seed/t0-t5.yaml\nexpect: { violates: [] }\n',
  );
  const search = ['fuzz', 't0-t5', '--runs', '1', '--no-shrink', '--regression', regression];
  return visit(search, async (page) => {
    assert.match(await text_of(page, 'h2.other-file'), /fail\s+Regression bad.yaml/);
    const count = await page.locator('.failure').count();
    assert.equal(await page.locator('.open-run').count(), count);
    for (const index of [0, count - 1]) {
      await page.locator('.open-run').nth(index).click();
      await page.locator('.cluster').waitFor();
      assert.ok((await drawn(page)).texts.includes('node-3 crashes'));
      await page.click('.back');
      await page.locator('.facts').waitFor();
    }
  });
});
