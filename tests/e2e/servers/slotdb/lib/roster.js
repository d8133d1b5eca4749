// The persistent member list and the slot placement that follows from it. Liveness does not affect either.
// 1. Members are never removed and their states only advance, so rosters merge in any order.
// 2. A change is durable before it is visible. Each change emits "change".
'use strict';
const { EventEmitter } = require('node:events');
const fs = require('node:fs');
const path = require('node:path');
const { sync_directory, replace_file } = require('./disk');
const { log } = require('./log');
const { SLOTS, hash } = require('./record');

const STATES = ['joining', 'active', 'leaving', 'left'];

/** @typedef {{name: string, address: string, state: string}} Member */

/** @param {any} member @returns {boolean} */
function is_member(member) {
  return typeof member?.name === 'string' && typeof member.address === 'string' && STATES.includes(member.state);
}

class Roster extends EventEmitter {
  /** @param {import('./config').Config} config */
  constructor(config) {
    super();
    this.config = config;
    this.file = path.join(config.data, 'roster.json');
    this.#install(fs.existsSync(this.file) ? JSON.parse(fs.readFileSync(this.file, 'utf8')) : []);
  }

  /** @param {Member[]} members Sorted by name. @returns {void} */
  #install(members) {
    this.members = members;
    this.digest = hash(members.map(({ name, state }) => `${name}=${state}`).join());
    this.state = members.find(({ name }) => name === this.config.name)?.state ?? 'new';
    this.peers = members.filter(({ name, state }) => name !== this.config.name && state !== 'left');
    this.active = members.filter(({ state }) => state === 'active');
    // Rendezvous hashing moves only the slots that the joining or leaving member owns.
    this.preference = SLOTS.map((slot) => this.active
      .map((member) => ({ member, weight: hash(`${slot}/${member.name}`) }))
      .sort((a, b) => (a.weight < b.weight ? 1 : -1))
      .map(({ member }) => member));
    this.owned = SLOTS.filter((slot) => this.owns(this.config.name, slot));
  }

  /** @param {Member[]} incoming @returns {void} */
  merge(incoming) {
    const known = new Map(this.members.map((member) => [member.name, member]));
    const news = incoming.filter(({ name, state }) => STATES.indexOf(state) > STATES.indexOf(known.get(name)?.state));
    if (news.length === 0) return;
    for (const member of news) known.set(member.name, member);
    const { name, advertise } = this.config;
    if (!known.has(name)) known.set(name, { name, address: advertise, state: 'joining' });
    const members = [...known.keys()].sort().map((key) => known.get(key));
    replace_file(this.file, [JSON.stringify(members)]);
    sync_directory(this.config.data);
    this.#install(members);
    log(`roster: ${members.map((member) => `${member.name}=${member.state}`).join(' ')}`);
    this.emit('change');
  }

  /** @param {string} state The local node's next state. @returns {void} */
  advance(state) {
    this.merge([{ name: this.config.name, address: this.config.advertise, state }]);
  }

  /** @param {number} slot @returns {Member[]} */
  owners(slot) {
    return this.preference[slot].slice(0, this.config.copies);
  }

  /** @param {string} name @param {number} slot @returns {boolean} */
  owns(name, slot) {
    return this.owners(slot).some((owner) => owner.name === name);
  }
}

module.exports = { Roster, is_member };
