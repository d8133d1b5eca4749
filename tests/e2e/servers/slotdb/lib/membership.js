// Heartbeats, roster gossip, and the steps of joining and leaving.
// 1. A node becomes active, and so stores data, only after every member has recorded it. Catch-up cannot overlook it.
// 2. A node is marked as left only when it is empty and every member knows that it is leaving.
'use strict';
const { log } = require('./log');
const { Failure, call, tolerate } = require('./transport');

const DOWN_AFTER_MISSES = 2;
const ABANDON_AFTER_MS = 60_000;

/** @typedef {{name: string, address: string, incarnation: string, sequence: number, digest: string}} Status */

class Membership {
  /** @type {Map<string, {misses: number, heard_ms: number, status?: Status}>} */
  peers = new Map();

  /** @param {import('../server').Node} node */
  constructor(node) {
    this.node = node;
    this.#track();
    node.roster.on('change', () => this.#track());
  }

  /** @returns {void} */
  #track() {
    this.peers = new Map(this.node.roster.peers.map(({ name }) =>
      [name, this.peers.get(name) ?? { misses: 0, heard_ms: performance.now() }]));
  }

  /** @param {{name: string}} member @returns {boolean} */
  is_up({ name }) {
    return name === this.node.config.name || this.peers.get(name)?.misses < DOWN_AFTER_MISSES;
  }

  /** @param {string} name @param {boolean} answered @returns {void} */
  observe(name, answered) {
    const peer = this.peers.get(name);
    if (!peer) return;
    const was_up = this.is_up({ name });
    peer.misses = answered ? 0 : peer.misses + 1;
    if (answered) peer.heard_ms = performance.now();
    if (was_up !== this.is_up({ name })) log(`peer ${name} is ${was_up ? 'down' : 'up'}`);
  }

  /**
   * Exchanges a heartbeat. Members are sent only if the rosters may differ.
   * @param {{name?: string, address: string}} target @returns {Promise<Status|null>}
   */
  async #probe(target) {
    const { config, roster, clock } = this.node;
    const peer = this.peers.get(target.name);
    if (config.bugs.has('abandon-dead-peers') && performance.now() - peer?.heard_ms > ABANDON_AFTER_MS) return null;
    const members = peer?.status?.digest === roster.digest ? [] : roster.members;
    const message = { from: config.name, copies: config.copies, digest: roster.digest, members };
    const status = await call(target, 'heartbeat', message).catch(tolerate);
    this.observe(target.name, status !== null);
    if (!status) return null;
    clock.observe(status.time);
    roster.merge(status.members);
    const tracked = config.bugs.has('departed-peer-reply') ? peer : this.peers.get(target.name);
    if (tracked) this.peers.get(target.name).status = status;
    return status;
  }

  /** @returns {Promise<void>} */
  async #contact_seeds() {
    const { config, roster } = this.node;
    const replies = await Promise.all(config.seeds.map((address) => this.#probe({ address })));
    // An empty disk may be a replacement. The cluster is new only if every seed answers and none has a roster.
    if (roster.state !== 'new' || replies.includes(null)) return;
    const names = new Set(replies.map(({ name }) => name));
    if (names.size < 2 || !names.has(config.name)) return;
    roster.merge(replies.map(({ name, address }) => ({ name, address, state: 'active' })));
  }

  /** Runs one round of heartbeats. @returns {Promise<void>} */
  async gossip() {
    const { roster, store } = this.node;
    if (roster.state === 'new' || roster.state === 'joining') await this.#contact_seeds();
    const { digest } = roster;
    const replies = await Promise.all(roster.peers.map((peer) => this.#probe(peer)));
    if (roster.digest !== digest || replies.some((reply) => reply?.digest !== digest)) return;
    if (roster.state === 'joining') roster.advance('active');
    if (store.occupied_slots().length > 0) return;
    if (roster.state === 'leaving') roster.advance('left');
    else if (roster.state === 'left') this.node.stop('decommissioned');
  }

  /** Starts the decommission, which resumes after a restart. @returns {void} @throws {Failure} */
  decommission() {
    const { config, roster } = this.node;
    if (roster.state === 'new') throw new Failure(503, 'not ready');
    if (roster.state === 'active' && roster.active.length <= config.copies) {
      throw new Failure(409, `at least ${config.copies} active nodes must remain`);
    }
    roster.advance('leaving');
  }
}

module.exports = { Membership };
