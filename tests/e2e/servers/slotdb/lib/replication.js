// Background data movement: catch-up, anti-entropy between owners, and handoff from nodes that are not owners.
// 1. A ready slot has every write acknowledged before this process started or last gained the slot.
// 2. A copy is dropped only after all owners have stored it under the sender's current roster. Rosters only
//    advance, so two nodes cannot each drop a record because the other has it.
'use strict';
const { WRITE_COPIES } = require('./coordinator');
const { log } = require('./log');
const { first_batch } = require('./record');
const { Failure, call, tolerate } = require('./transport');

/** @typedef {import('./roster').Member} Member */

class Replication {
  caught_up = false;
  /** @type {Set<number>} */
  ready = new Set();
  /** @type {Map<string, {incarnation: string, digest: string, sequence: number}>} */
  #cursors = new Map();

  /** @param {import('../server').Node} node */
  constructor(node) {
    this.node = node;
    node.roster.on('change', () => {
      const all_ready = this.caught_up && node.config.bugs.has('serve-gained-slots');
      this.ready = new Set(node.roster.owned.filter((slot) => all_ready || this.ready.has(slot)));
    });
  }

  /**
   * Copies a peer's newer records. It fails if the peer restarts.
   * @param {Member} peer @param {{slots: number[], after: number, incarnation: string}} range
   * @returns {Promise<number>} The sequence number reached.
   */
  async #pull(peer, { slots, after, incarnation }) {
    const { store } = this.node;
    let page = { next: after, more: true };
    while (page.more) {
      page = await call(peer, 'changes', { slots, after: page.next, incarnation });
      let wanted = page.changes;
      while ((wanted = wanted.filter((change) => store.needs(change))).length > 0) {
        const { records } = await call(peer, 'fetch', { keys: wanted.map(({ key }) => key), incarnation });
        if (this.node.roster.state !== 'active') throw new Failure(503, 'no longer active');
        store.merge(records.filter(Boolean));
        wanted = wanted.slice(records.length);
      }
    }
    return page.next;
  }

  /**
   * Makes owned slots ready. Any member may hold a write as a fallback or former owner, so all are read.
   * Peers answer whether or not they are ready themselves, which lets a whole cluster restart at once.
   *
   * A record could escape the scan by moving from an unread peer to one already read. That takes a drop, a
   * restart or a new member, so the scan counts only if checkpoints before and after it show none of these.
   * @returns {Promise<void>}
   */
  async catch_up() {
    const { config, roster, membership } = this.node;
    if (roster.state === 'new' || roster.state === 'joining') return;
    const slots = roster.owned.filter((slot) => !this.ready.has(slot));
    if (slots.length > 0) {
      const { digest } = roster;
      const peers = roster.peers.filter((peer) => membership.is_up(peer));
      if (peers.length < roster.peers.length && !config.bugs.has('skip-down-peers')) return;
      const before = await this.#checkpoints(peers);
      for (const [i, peer] of peers.entries()) {
        await this.#pull(peer, { slots, after: 0, incarnation: before[i].incarnation });
      }
      const after = await this.#checkpoints(peers);
      if (roster.digest !== digest || after.some((point, i) => point.incarnation !== before[i].incarnation)) return;
      const stable = slots.filter((slot) => after.every((point, i) => point.drops[slot] === before[i].drops[slot]));
      for (const slot of stable) this.ready.add(slot);
      if (stable.length < slots.length) return;
    }
    if (!this.caught_up) log(`caught up: serving ${this.ready.size} slots`);
    this.caught_up = true;
  }

  /** @param {Member[]} peers @returns {Promise<{incarnation: string, drops: number[]}[]>} */
  #checkpoints(peers) {
    return Promise.all(peers.map((peer) => call(peer, 'checkpoint', { digest: this.node.roster.digest })));
  }

  /** Pulls shared slots from the peers whose heartbeats show new changes. @returns {Promise<void>} */
  async anti_entropy() {
    const { config, roster, membership } = this.node;
    for (const peer of roster.peers) {
      const status = membership.peers.get(peer.name)?.status;
      if (!status || !membership.is_up(peer)) continue;
      const { digest } = roster;
      const { incarnation } = status;
      const cursor = this.#cursors.get(peer.name);
      const valid = cursor?.digest === digest && (cursor.incarnation === incarnation || config.bugs.has('stale-cursor'));
      const after = valid ? cursor.sequence : 0;
      if (status.sequence <= after) continue;
      const slots = roster.owned.filter((slot) => roster.owns(peer.name, slot));
      if (slots.length === 0) continue;
      const sequence = await this.#pull(peer, { slots, after, incarnation }).catch(tolerate);
      if (sequence !== null) this.#cursors.set(peer.name, { incarnation, digest, sequence });
    }
  }

  /** Moves the records of slots that this node does not own to their owners. @returns {Promise<void>} */
  async hand_off() {
    for (const slot of this.node.store.occupied_slots()) {
      if (!this.node.roster.owned.includes(slot)) await this.#hand_off_slot(slot);
    }
  }

  /** @param {number} slot @returns {Promise<void>} */
  async #hand_off_slot(slot) {
    const { config, roster, store, membership } = this.node;
    const { digest } = roster;
    const owners = roster.owners(slot);
    if (owners.length < WRITE_COPIES || !owners.every((owner) => membership.is_up(owner))) return;
    const pending = store.records([slot]);
    while (pending.length > 0) {
      const records = first_batch(pending, config.bugs);
      const replies = await Promise.all(owners.map((owner) => call(owner, 'handoff', { digest, records }).catch(tolerate)));
      if (replies.includes(null) && !config.bugs.has('ignore-handoff-errors')) return;
      if (roster.digest !== digest) return;
      store.drop(pending.splice(0, records.length));
    }
  }
}

module.exports = { Replication };
