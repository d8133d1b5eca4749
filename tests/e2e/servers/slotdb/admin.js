#!/usr/bin/env node
// The operator's command line for the local slotdb node.
'use strict';
const http = require('node:http');
const { parse_address } = require('./lib/config');

const TIMEOUT_MS = 10_000;
const COMMANDS = {
  health: { method: 'GET', path: '/health' },
  members: { method: 'GET', path: '/members' },
  decommission: { method: 'DELETE', path: '/members/self' },
};

/** @param {string[]} args @returns {Promise<number>} The exit status. */
async function main(args) {
  const [command, address] = args;
  if (args.length !== 2 || !Object.hasOwn(COMMANDS, command)) {
    console.error(`usage: admin.js ${Object.keys(COMMANDS).join('|')} HOST:PORT`);
    return 2;
  }
  const options = { ...parse_address(address), ...COMMANDS[command], agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const response = await new Promise((resolve, reject) => http.request(options, resolve).on('error', reject).end());
  const accepted = response.statusCode < 300;
  for await (const chunk of response) (accepted ? process.stdout : process.stderr).write(chunk);
  return accepted ? 0 : 1;
}

main(process.argv.slice(2)).then((status) => {
  process.exitCode = status;
}, (error) => {
  console.error(`slotdb: ${error.message}`);
  process.exitCode = 1;
});
