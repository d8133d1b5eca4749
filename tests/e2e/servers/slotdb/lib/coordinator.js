// Client reads and writes. A write is acknowledged once it is durable on two nodes, owners or not.
'use strict';
const { setTimeout: sleep } = require('node:timers/promises');
const { handle_peer } = require('./peer_api');
const { slot_of } = require('./record');
const { Failure, call, tolerate } = require('./transport');

const WRITE_COPIES = 2;
const CLOCK_TICK_MS = 2;

/** @typedef {import('../server').Node} Node */
/** @typedef {import('./record').Entry} Entry */

/**
 * @param {Node} node @param {import('./roster').Member} member @param {string} method @param {object} message
 * @returns {Promise<any>} The reply, or null on failure.
 */
async function ask(node, member, method, message) {
  try {
    return member.name === node.config.name ? handle_peer(node, method, message) : await call(member, method, message);
  } catch (error) {
    return tolerate(error);
  }
}

/**
 * Sends a record to its live owners, and to fallbacks if too few of them store it.
 * @param {Node} node @param {Entry} record @returns {Promise<string[]>} The versions that the replicas now hold.
 */
async function replicate(node, record) {
  const slot = slot_of(record.key);
  const candidates = node.roster.preference[slot].filter((member) => node.membership.is_up(member));
  if (candidates.length < WRITE_COPIES) throw new Failure(503, 'too few nodes');
  const versions = [];
  const pending = new Set();
  while (versions.length < WRITE_COPIES) {
    while (candidates.length > 0 &&
        (versions.length + pending.size < WRITE_COPIES || node.roster.owns(candidates[0].name, slot))) {
      const attempt = ask(node, candidates.shift(), 'write', { record }).then((reply) => {
        pending.delete(attempt);
        if (reply) versions.push(reply.version);
      });
      pending.add(attempt);
    }
    if (pending.size === 0) throw new Failure(504, 'outcome unknown');
    await Promise.race(pending);
  }
  return versions;
}

/** @param {Node} node @param {{key: string, value: string|null}} change @returns {Promise<string>} The version. */
async function write(node, change) {
  let version = node.clock.next();
  // Outlasting the clock's resolution orders this write before the client's next one on any coordinator.
  const [held] = await Promise.all([replicate(node, { ...change, version }), sleep(CLOCK_TICK_MS)]);
  if (held.every((other) => other === version)) return version;
  // An earlier write may have come from a faster clock. Anything that also beats the retry is concurrent.
  for (const other of held) node.clock.observe(other);
  version = node.clock.next();
  const [retried] = await Promise.all([replicate(node, { ...change, version }).catch(tolerate), sleep(CLOCK_TICK_MS)]);
  if (!retried) throw new Failure(504, 'outcome unknown');
  return version;
}

/** @param {Node} node @param {string} key @returns {Promise<Entry|undefined>} The newest copy on a ready owner. */
async function read(node, key) {
  const owners = node.roster.owners(slot_of(key)).filter((owner) => node.membership.is_up(owner));
  const replies = (await Promise.all(owners.map((owner) => ask(node, owner, 'read', { key })))).filter(Boolean);
  if (replies.length === 0) throw new Failure(503, 'no owner is ready');
  return replies.flatMap(({ record }) => record ?? []).sort((a, b) => (a.version < b.version ? 1 : -1))[0];
}

module.exports = { WRITE_COPIES, read, write };
