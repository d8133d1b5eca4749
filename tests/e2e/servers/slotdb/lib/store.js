// The local records: an in-memory table backed by a checksummed append-only log. It knows nothing of ownership.
// 1. Every visible record is durable. Methods are synchronous, so a check and a change cannot be interleaved.
// 2. The table is ordered by sequence number. Sequence numbers and drop counts are valid for one incarnation.
'use strict';
const fs = require('node:fs');
const path = require('node:path');
const { sync_directory, replace_file } = require('./disk');
const { log } = require('./log');
const { SLOTS, BATCH_RECORDS, hash, slot_of, size_bytes } = require('./record');

const MIN_COMPACTION_BYTES = 32 << 10;
const TOMBSTONE_GRACE_MS = 45_000;

/** @typedef {import('./record').Entry} Entry */

/** @param {Entry|{key: string}} record A bare key drops the local copy. @returns {string} */
function encode(record) {
  const json = JSON.stringify(record);
  return `${hash(json)} ${json}\n`;
}

class Store {
  sequence = 0;
  drops = SLOTS.map(() => 0);
  #counts = SLOTS.map(() => 0);
  /** @type {Map<string, {record: Entry, slot: number, sequence: number}>} */
  #table = new Map();
  #log_bytes = 0;
  #live_bytes = 0;

  /** @param {import('./config').Config} config @param {import('./record').Clock} clock */
  constructor(config, clock) {
    this.config = config;
    this.clock = clock;
    this.file = path.join(config.data, 'records.log');
    this.fd = fs.openSync(this.file, 'a');
    this.#replay();
    // A killed predecessor may have left appends and renames that are visible but not yet durable.
    fs.fsyncSync(this.fd);
    sync_directory(config.data);
  }

  /** @returns {void} */
  #replay() {
    const bytes = fs.readFileSync(this.file);
    let offset = 0;
    for (let end; (end = bytes.indexOf(10, offset)) >= 0; offset = end + 1) {
      const line = bytes.toString('utf8', offset, end);
      const json = line.slice(17);
      if (!line.startsWith(hash(json))) break;
      this.#apply(JSON.parse(json));
    }
    if (offset === bytes.length) return;
    log(`discarding ${bytes.length - offset} bytes of an incomplete append`);
    fs.ftruncateSync(this.fd, offset);
  }

  /** @param {Entry|{key: string}} record @returns {void} */
  #apply(record) {
    const slot = slot_of(record.key);
    this.#log_bytes += size_bytes(record);
    this.#live_bytes -= size_bytes(this.get(record.key));
    if (this.#table.delete(record.key)) this.#counts[slot]--;
    if (!record.version) {
      this.drops[slot]++;
      return;
    }
    this.#table.set(record.key, { record, slot, sequence: ++this.sequence });
    this.#counts[slot]++;
    this.#live_bytes += size_bytes(record);
    this.clock.observe(record.version);
  }

  /** @param {(Entry|{key: string})[]} records @returns {void} */
  #commit(records) {
    if (records.length === 0) return;
    fs.writeFileSync(this.fd, records.map(encode).join(''));
    fs.fdatasyncSync(this.fd);
    for (const record of records) this.#apply(record);
  }

  /** @param {string} key @returns {Entry|undefined} */
  get(key) {
    return this.#table.get(key)?.record;
  }

  /** @param {{key: string, version: string}} record @returns {boolean} Whether it is newer than the local copy. */
  needs({ key, version }) {
    return version > (this.get(key)?.version ?? '');
  }

  /** @param {Entry[]} records With distinct keys. @param {{overwrite?: boolean}} [options] @returns {void} */
  merge(records, { overwrite = false } = {}) {
    this.#commit(records.filter((record) => overwrite || this.needs(record)));
  }

  /** Drops the records that have not been superseded. @param {Entry[]} records @returns {void} */
  drop(records) {
    this.#commit(records.filter(({ key, version }) => this.get(key)?.version === version).map(({ key }) => ({ key })));
  }

  /** @returns {number[]} */
  occupied_slots() {
    return SLOTS.filter((slot) => this.#counts[slot] > 0);
  }

  /** @param {number[]} slots @returns {Entry[]} */
  records(slots) {
    return [...this.#table.values()].filter(({ slot }) => slots.includes(slot)).map(({ record }) => record);
  }

  /**
   * Lists one page of the keys that changed after a sequence number.
   * @param {number[]} slots @param {number} after
   * @returns {{changes: {key: string, version: string}[], next: number, more: boolean}}
   */
  changes(slots, after) {
    const changes = [];
    for (const { record, slot, sequence } of this.#table.values()) {
      if (sequence <= after || !slots.includes(slot)) continue;
      changes.push({ key: record.key, version: record.version });
      if (changes.length === BATCH_RECORDS) return { changes, next: sequence, more: true };
    }
    return { changes, next: this.sequence, more: false };
  }

  /** Rewrites the log if more than half of it is obsolete. @returns {void} */
  compact() {
    if (this.config.bugs.has('expire-tombstones')) {
      const cutoff_us = (Date.now() - TOMBSTONE_GRACE_MS) * 1000;
      this.drop(this.records(SLOTS).filter(({ value, version }) => value === null && parseInt(version, 10) < cutoff_us));
    }
    if (this.#log_bytes < Math.max(MIN_COMPACTION_BYTES, 2 * this.#live_bytes)) return;
    replace_file(this.file, this.records(SLOTS).map(encode));
    if (!this.config.bugs.has('unsynced-compaction')) sync_directory(this.config.data);
    fs.closeSync(this.fd);
    this.fd = fs.openSync(this.file, 'a');
    this.#log_bytes = this.#live_bytes;
    log(`compacted the log to ${this.#table.size} records`);
  }
}

module.exports = { Store };
