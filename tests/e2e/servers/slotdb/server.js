#!/usr/bin/env node
// The slotdb server: start-up, background tasks and shutdown.
'use strict';
const http = require('node:http');
const path = require('node:path');
const { setTimeout: sleep } = require('node:timers/promises');
const { USAGE, parse_address, parse_config } = require('./lib/config');
const { make_directory } = require('./lib/disk');
const { serve } = require('./lib/http_api');
const { log } = require('./lib/log');
const { Membership } = require('./lib/membership');
const { Clock } = require('./lib/record');
const { Replication } = require('./lib/replication');
const { Roster } = require('./lib/roster');
const { Store } = require('./lib/store');
const { tolerate } = require('./lib/transport');

const ROUND_MS = 2000;
const COMPACTION_MS = 10_000;
const SHUTDOWN_GRACE_MS = 5000;
const KEEP_ALIVE_MS = 60_000;

class Node {
  stopping = false;

  /** @param {import('./lib/config').Config} config */
  constructor(config) {
    make_directory(path.resolve(config.data));
    this.config = config;
    this.clock = new Clock();
    this.store = new Store(config, this.clock);
    this.roster = new Roster(config);
    this.membership = new Membership(this);
    this.replication = new Replication(this);
    this.server = http.createServer((request, response) => serve(this, request, response));
    this.server.keepAliveTimeout = KEEP_ALIVE_MS;
  }

  /** @returns {void} */
  start() {
    for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => this.stop(signal));
    this.server.listen(parse_address(this.config.listen), () => {
      log(`${this.config.name} listening on ${this.config.listen}`);
      if (this.roster.state === 'new') log(`no roster on disk; waiting for seeds ${this.config.seeds.join()}`);
      this.#repeat(ROUND_MS, () => this.membership.gossip());
      this.#repeat(ROUND_MS, () => this.replication.catch_up());
      this.#repeat(ROUND_MS, () => this.replication.anti_entropy());
      this.#repeat(ROUND_MS, () => this.replication.hand_off());
      this.#repeat(COMPACTION_MS, async () => this.store.compact());
    });
  }

  /** @param {number} interval_ms @param {() => Promise<void>} task @returns {Promise<void>} */
  async #repeat(interval_ms, task) {
    while (!this.stopping) {
      await task().catch((error) => {
        tolerate(error);
        log(`will retry ${error.message}`);
      });
      await sleep(interval_ms);
    }
  }

  /** Finishes the requests in progress and exits with status 0. @param {string} reason @returns {void} */
  stop(reason) {
    if (this.stopping) return;
    this.stopping = true;
    log(`stopping: ${reason}`);
    this.server.close(() => process.exit(0));
    this.server.closeIdleConnections?.();
    setTimeout(() => process.exit(0), SHUTDOWN_GRACE_MS);
  }
}

/** @param {string[]} args @returns {void} */
function main(args) {
  if (args.includes('--help')) return console.log(USAGE);
  let config;
  try {
    config = parse_config(args);
  } catch (error) {
    console.error(`slotdb: ${error.message}\n${USAGE}`);
    process.exit(2);
  }
  new Node(config).start();
}

if (require.main === module) main(process.argv.slice(2));

module.exports = { Node };
