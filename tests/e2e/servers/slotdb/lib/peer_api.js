// The handlers of requests from other nodes. Each runs to completion without yielding.
'use strict';
const { first_batch, is_record, slot_of } = require('./record');
const { is_member } = require('./roster');
const { Failure } = require('./transport');

/** @param {boolean} valid @returns {void} */
function validate(valid) {
  if (!valid) throw new Failure(400, 'malformed message');
}

/** @type {Object<string, (node: import('../server').Node, message: any) => object>} */
const HANDLERS = {
  heartbeat({ config, roster, clock, store, membership }, { from, copies, digest, members }) {
    validate(Array.isArray(members) && members.every(is_member));
    if (copies !== config.copies) throw new Failure(409, '--copies differs');
    roster.merge(members);
    membership.observe(from, true);
    return {
      name: config.name,
      address: config.advertise,
      incarnation: clock.incarnation,
      time: clock.next(),
      sequence: store.sequence,
      digest: roster.digest,
      members: digest === roster.digest ? [] : roster.members,
    };
  },

  write({ roster, store }, { record }) {
    validate(is_record(record));
    if (roster.state !== 'active') throw new Failure(503, 'not active');
    store.merge([record]);
    return { version: store.get(record.key).version };
  },

  read({ roster, replication, store }, { key }) {
    validate(typeof key === 'string');
    const slot = slot_of(key);
    if (roster.state !== 'new' && !roster.owned.includes(slot)) throw new Failure(421, 'not mine');
    if (!replication.ready.has(slot)) throw new Failure(503, 'not ready');
    return { record: store.get(key) };
  },

  handoff({ config, roster, store }, { digest, records }) {
    validate(Array.isArray(records) && records.every(is_record));
    if (digest !== roster.digest) throw new Failure(409, 'rosters differ');
    store.merge(records, { overwrite: config.bugs.has('handoff-overwrites') });
    return {};
  },

  checkpoint({ roster, clock, store }, { digest }) {
    if (digest !== roster.digest) throw new Failure(409, 'rosters differ');
    return { incarnation: clock.incarnation, drops: store.drops };
  },

  changes({ store }, { slots, after }) {
    validate(Array.isArray(slots) && Number.isInteger(after));
    return store.changes(slots, after);
  },

  fetch({ config, store }, { keys }) {
    validate(Array.isArray(keys));
    return { records: first_batch(keys.map((key) => store.get(key)), config.bugs) };
  },
};

/**
 * @param {import('../server').Node} node @param {string} method @param {any} message
 * @returns {any} @throws {Failure}
 */
function handle_peer(node, method, message) {
  validate(Object.hasOwn(HANDLERS, method) && message !== null);
  if (message.to && message.to !== node.config.name) throw new Failure(409, 'another node has this address');
  if (message.incarnation && message.incarnation !== node.clock.incarnation) throw new Failure(409, 'restarted');
  return HANDLERS[method](node, message);
}

module.exports = { handle_peer };
