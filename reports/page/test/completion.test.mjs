// What the playground's editor offers, by the schema of the project.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { transformSync } from 'esbuild';

const read = (path) => readFileSync(new URL(path, import.meta.url), 'utf8');
const { code } = transformSync(read('../src/play/completion.ts'), { loader: 'ts' });
const { offers } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
const schema = JSON.parse(read('../../../scenarios/schema.json'));

test('keys and values are offered where they may stand, in blocks and in brackets', () => {
  for (const [text, offered, withheld] of [
    ['', 'cluster: ', 'nodes: '],
    ['cluster:\n  nodes: 3\n\n  ', 'replication: ', 'cluster: '],
    ['cluster:\n  nodes: 3 # { raft: \n', 'raft: ', 'nodes: '],
    ['about: "a: { b"\nclient: { write: one, ', 'read: ', 'quorum'],
    ['client: { write: ', 'quorum', 'read: '],
    ['raft: { pre_vote: ', 'false', 'quorum'],
    ['sync: ', 'merkle', 'merkle: '],
    ['sync: [merkle: { ', 'fanout: ', 'merkle'],
    ['check: [no-stale-read,\n  ', 'linearizable', 'check: '],
    ['timeline:\n  - { at: 1s, write: { keys: a }, ', 'background: ', 'keys: '],
    ['timeline:\n- at: 1s\n- crash:\n    ', 'target: ', 'at: '],
    ['timeline:\n  - at: 1s\n    ', 'crash: ', 'target: '],
    ['extends: ', 'builtin:base.yaml', 'sync: '],
  ]) {
    const all = offers(schema, text, ['builtin:base.yaml']).map((each) => each.apply);
    assert.ok(all.includes(offered) && !all.includes(withheld), `${text}| ${all}`);
  }
});
