// Records, their versions and their slots.
'use strict';
const { createHash, randomBytes } = require('node:crypto');

const SLOTS = Array.from({ length: 64 }, (_, slot) => slot);
const BATCH_RECORDS = 256;
const BATCH_BYTES = 1 << 20;

/**
 * The value is base64, or null for a tombstone. Versions are ordered as strings.
 * @typedef {{key: string, version: string, value: string|null}} Entry
 */

/** @param {string} text @returns {string} 16 hexadecimal digits. */
function hash(text) {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** @param {string} key @returns {number} */
function slot_of(key) {
  return parseInt(hash(key).slice(0, 4), 16) % SLOTS.length;
}

/** @param {Entry} [record] @returns {number} The approximate encoded size. */
function size_bytes(record) {
  return record ? 90 + record.key.length + (record.value?.length ?? 0) : 0;
}

/** @param {any} record @returns {boolean} */
function is_record(record) {
  return typeof record?.key === 'string' && /^\d{16}-\w+$/.test(record.version) &&
    (record.value === null || typeof record.value === 'string');
}

/** @param {Entry[]} records @param {Set<string>} bugs @returns {Entry[]} A prefix that fits in one message. */
function first_batch(records, bugs) {
  const batch = [];
  let total_bytes = 0;
  for (const record of records.slice(0, BATCH_RECORDS)) {
    batch.push(record);
    total_bytes += size_bytes(record);
    if (total_bytes >= BATCH_BYTES && !bugs.has('unbounded-batch')) break;
  }
  return batch;
}

/** A hybrid logical clock. The incarnation identifies this process and breaks ties. */
class Clock {
  incarnation = randomBytes(8).toString('hex');
  #last_us = 0;

  /** @param {string} version @returns {void} */
  observe(version) {
    this.#last_us = Math.max(this.#last_us, parseInt(version, 10) || 0);
  }

  /** @returns {string} A version above all those issued or observed. */
  next() {
    this.#last_us = Math.max(this.#last_us + 1, Date.now() * 1000);
    return `${String(this.#last_us).padStart(16, '0')}-${this.incarnation}`;
  }
}

module.exports = { SLOTS, BATCH_RECORDS, Clock, hash, slot_of, size_bytes, is_record, first_batch };
