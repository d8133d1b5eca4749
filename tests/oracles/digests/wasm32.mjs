#!/usr/bin/env node
// wasm32.mjs FOLDER...: the lines of rejoin_digests (digests.cpp), by the module of the playground.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

const built = (name) => new URL(`../../../build/wasm32/${name}`, import.meta.url);
if (!existsSync(built('machine.mjs'))) {
  console.error('there is no build wasm32: ./dev playground makes it');
  process.exit(4);
}
const { Machine } = await import(built('machine.mjs'));
const machine = new Machine(new WebAssembly.Module(readFileSync(built('engine.wasm'))));

for (const folder of process.argv.slice(2)) {
  for (const file of readdirSync(folder, { recursive: true }).sort()) {
    if (!file.endsWith('.schedule')) continue;
    const schedule = [...readFileSync(join(folder, file))];
    const run = JSON.parse(machine.answer({ ask: 'replay', schedule }));
    console.log(file.replace(/(@[^@]*)?\.schedule$/, ''), run.seed, run.digest, `${run.events}`, run.verdict);
  }
}
