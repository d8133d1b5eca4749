// The simulator as WebAssembly, in node: what it answers is what the program does.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { built, digest_of, folder, shell, skip } from './play.mjs';

const { Machine } = skip ? {} : await import(built('machine.mjs'));
const machine = skip || new Machine(new WebAssembly.Module(readFileSync(built('engine.wasm'))));
const T0_T5 = { file: 'builtin:seed/t0-t5.yaml', text: null, changes: [], expect: false };
const BASE = 'format: 1\nextends: builtin:base.yaml\n';

/** The answer, and the last news of each kind. */
function ask(what, setup = {}, messages = false) {
  const news = {};
  const question = { ask: what, setup: { ...T0_T5, ...setup }, messages };
  const answer = machine.answer(question, (each) => Object.assign(news, JSON.parse(each)));
  return [JSON.parse(answer), news];
}
const but = (data, ...names) => Object.entries(data).filter(([name]) => !names.includes(name));

test('the data of a run is that of its report; without messages, all the rest is', { skip }, () => {
  for (const file of [T0_T5.file, 'builtin:fuzz/partition-rejoin.yaml']) {
    const setup = { file, changes: [['sync', 'none']] };
    const [whole] = ask('run', setup, true);
    const page = shell(`${whole.command} --out html=-`).stdout;
    const native = JSON.parse(/id="rejoin-data">(.*?)<\/script>/s.exec(page)[1]);
    assert.deepEqual(but(whole, 'command'), but(native, 'command'));

    const [light] = ask('run', setup);
    const rest = [
      'messages',
      'kinds',
      'keys',
      'strings',
      'facts',
      'fact_kinds',
      'ghosts',
      'hidden',
    ];
    assert.deepEqual(but(light, ...rest), but(whole, ...rest));
  }
  const [passing] = ask('run', { file: T0_T5.file, changes: [['sync', 'merkle']] });
  assert.deepEqual(passing.messages.sent, []);
});

test('a nemesis draws the same faults', { skip }, () => {
  const drawing = ask('catalogue')[0].scenarios.filter(({ file }) => file.includes(':fuzz/'));
  assert.ok(drawing.length > 3);
  for (const { file, text } of drawing) {
    const [trial] = ask('trial', { file, text, changes: [['seed', '7']] });
    assert.equal(trial.digest, digest_of(`rejoin run ${file} --seed 7`), file);
  }
});

test('the command and the file make the same run, whatever a link has in it', { skip }, () => {
  const changes = [
    ['sync', 'merkle+read-repair'],
    ['versions', 'timestamp'],
    ['timeline.T5.when', '{ quiet: 2s }'],
    ['about', `it's $(touch ran) \`touch ran\`; touch ran`],
    ['seed', '18446744073709551615'],
  ];
  for (const setup of [
    { changes },
    { changes, file: '-x; touch ran', text: BASE },
    { changes: [['x-\x03\ntouch ran', '1']] },
  ]) {
    const [run, { outline }] = ask('run', setup);
    assert.doesNotMatch(outline.command, /\p{Control}/u);
    writeFileSync(join(folder, outline.file_name), outline.file_text);
    assert.equal(digest_of(outline.command), run.digest, outline.command);
    assert.equal(
      digest_of(`rejoin run './${outline.file_name}' --seed ${outline.seed}`),
      run.digest,
    );
  }
  assert.equal(shell('test -e ran').status, 1);
});

test('what is wrong with a text is said as `validate` says it', { skip }, () => {
  const whole = [
    '',
    'Dear Sir,',
    '- a',
    '{',
    '"',
    'a: b: c',
    '\0',
    '%PDF-1.4',
    '['.repeat(5000),
    'format: 2',
    'extends: builtin:t0-t6',
  ];
  const lines = [
    'sync: merkel',
    'sync: [none',
    'sync: *what',
    'sync: !tag none',
    'about: "\\q"',
    '---\nformat: 1',
    'cluster:\n\tnodes: 3',
    'cluster: { nodes: 4294967299 }',
    'cluster: { nodes: 2 }',
    'seed: 1\nseed: 2',
    'raft: { größe: 1, heartbeat: 5 }',
    'timeline: [{ label: T0, write: key-1..key-4294967299 }]',
  ];
  for (const text of [...whole, ...lines.map((line) => `${BASE}${line}\n`)]) {
    writeFileSync(join(folder, 'bad.yaml'), text);
    const [{ problems }] = ask('run', { file: 'bad.yaml', text });
    assert.equal(
      problems.map((each) => each.text).join(''),
      // A page cannot run programs, so it lacks this mechanism.
      shell('rejoin validate bad.yaml').stderr.replace('garage, handler,', 'garage,'),
    );
  }
  assert.equal(ask('trial')[0].digest, digest_of('rejoin run t0-t5'));
});

test('it has no files and starts no programs', { skip }, () => {
  const refusal = (setup) => {
    const [{ problems }, { outline }] = ask('run', setup);
    assert.equal(outline, undefined);
    return problems[0].text;
  };
  assert.match(
    refusal({ text: 'extends: ../base.yaml' }),
    /built-in scenarios.*did you mean .builtin:base.yaml/s,
  );
  assert.match(refusal({ file: 'mine.yaml' }), /only the built-in scenarios/);
  assert.match(refusal({ changes: [['cluster.system.handler', 'true']] }), /unknown system/);
});

test('a failure is shrunk as `shrink` does it', { skip }, () => {
  const [{ text, size }] = ask('shrink');
  assert.equal(
    shell('rejoin shrink t0-t5 --no-expect --save small.yaml').stdout.split('\n')[0],
    `Shrunk to ${size}: small.yaml`,
  );
  assert.equal(ask('trial', { text })[0].digest, digest_of('rejoin run small.yaml'));
  assert.equal(ask('shrink', { changes: [['sync', 'merkle']] })[0].text, null);
});

test('a run that outgrows the memory says so, and the next one runs', { skip }, () => {
  const refused = ask('run', { changes: [['cluster.nodes', '100000']] });
  assert.match(JSON.stringify(refused), /about 302 GiB of memory, and the page has 1.0 GiB/);
  const text = `format: 1
name: heavy
timeline: [{ workload: { for: 2m, think: 1ms, keys: key-1..key-2000, mix: { write: 100% }, value-size: 1MiB } }]`;
  assert.throws(() => ask('run', { text }), /1 GiB of memory/);
  assert.equal(ask('trial')[0].digest, digest_of('rejoin run t0-t5'));
});
