// @ts-check
// A small replicated store: rejoin runs this program on every node of scenario.yaml.
//
// The lowest-numbered live node is the primary. It serves all clients and replicates their writes
// to the others. This design has a deliberate bug: `rejoin fuzz scenario.yaml` finds it.
//
// Each event arrives as a line of JSON on standard input. Reply with one line on standard output:
// the list of actions that the node takes. Print anything else to standard error.
//
// Node.js runs this file directly. Its TypeScript types are in comments. Editors check them, and
// so does `npx -p typescript -p @types/node tsc -p .`
import { createInterface } from "node:readline";

/**
 * @typedef {{ type: "start", node: number, nodes: number[] }} Start
 * @typedef {{ type: "message", from: number, kind: "beat", body: null }
 *   | { type: "message", from: number, kind: "copy", body: [key: string, value: string] }} Message
 * @typedef {{ type: "request", ticket: string, key: string, direct: boolean }
 *   & ({ op: "read" | "delete" } | { op: "write", value: string })} Request
 * @typedef {{ type: "timer", name: string }} Timer
 * @typedef {{ type: "io", name: string | number, status: "ok" | "not-found" | "failed", data: string }} Io
 * @typedef {{ now: number } & (Start | Message | Request | Timer | Io)} Event
 * @typedef {{ key: string, value: string, ticket?: string }} Write
 */

const BEAT = 200; // heartbeat interval in milliseconds
const SILENCE = 1000; // a node is considered down after this much silence

/** One incarnation of a node. After a crash, the next one starts from the data on disk. */
class Node {
  now = 0;
  /** @type {unknown[][]} */
  actions = [];
  ready = false; // true once the data is loaded from disk
  /** @type {Map<string, string>} */
  data = new Map();
  /** Time of each node's last heartbeat. @type {Map<number, number>} */
  heard = new Map();
  /** Writes not yet on disk, by number. @type {Map<string | number, Write>} */
  writing = new Map();
  writes = 0;

  /** @param {Start} start */
  constructor({ node, nodes }) {
    this.me = node;
    this.nodes = nodes;
  }

  /** @param {unknown[]} action */
  do(...action) {
    this.actions.push(action);
  }

  /** @param {string} kind @param {unknown} body */
  sendAll(kind, body) {
    for (const node of this.nodes) {
      if (node !== this.me) this.do("send", node, kind, body);
    }
  }

  /** @param {number} node */
  isAlive(node) {
    return node === this.me || this.now - (this.heard.get(node) ?? -SILENCE) < SILENCE;
  }

  primary() {
    return Math.min(...this.nodes.filter((node) => this.isAlive(node)));
  }

  /** @param {Write} write */
  write(write) {
    this.data.set(write.key, write.value);
    this.writing.set(++this.writes, write);
    this.do("replace", "data", JSON.stringify([...this.data]), this.writes);
  }

  beat() {
    this.sendAll("beat", null);
    this.do("leading", this.primary() === this.me); // also shown in reports
    this.do("arm", "beat", BEAT);
  }

  /** @param {Event} event */
  on(event) {
    this.now = event.now;
    this.actions = [];
    if (event.type === "start") {
      this.do("reusable"); // rejoin may reuse this process: `start` creates a new Node
      this.do("read", "data", "all");
    } else if (event.type === "io") {
      this.onIo(event);
    } else if (!this.ready) {
      // Ignore events until the data is loaded.
    } else if (event.type === "timer") {
      this.beat();
    } else if (event.type === "message") {
      this.onMessage(event);
    } else {
      this.onRequest(event);
    }
    return this.actions;
  }

  /** @param {Io} event */
  onIo({ name, status, data }) {
    if (status === "failed") {
      this.do("halt", "the disk failed");
      return;
    }
    if (name === "all") {
      this.data = new Map(JSON.parse(data || "[]"));
      for (const [key, value] of this.data) this.do("stored", key, value); // for the checkers
      this.ready = true;
      this.beat();
      return;
    }
    const write = this.writing.get(name);
    if (!write) throw new Error(`nobody wrote ${name}`);
    this.writing.delete(name);
    this.do("stored", write.key, write.value);
    if (write.ticket) this.do("answer", write.ticket, "ok");
  }

  /** @param {Message} message */
  onMessage({ from, kind, body }) {
    if (kind === "copy") {
      this.write({ key: body[0], value: body[1] });
      return;
    }
    const isBack = !this.isAlive(from);
    this.heard.set(from, this.now);
    if (isBack && this.primary() === this.me) {
      for (const pair of this.data) this.do("send", from, "copy", pair);
    }
  }

  /** @param {Request} request */
  onRequest(request) {
    const { ticket, key } = request;
    const value = this.data.get(key);
    if (this.primary() !== this.me && !request.direct) {
      this.do("answer", ticket, "ask", this.primary());
    } else if (request.op === "write") {
      this.sendAll("copy", [key, request.value]);
      this.write({ key, value: request.value, ticket });
    } else if (request.op !== "read") {
      this.do("answer", ticket, "refused");
    } else if (value !== undefined) {
      this.do("answer", ticket, "value", value);
    } else {
      this.do("answer", ticket, "not-found");
    }
  }
}

/** @type {Node | undefined} */
let node;
for await (const line of createInterface({ input: process.stdin })) {
  /** @type {Event} */
  const event = JSON.parse(line);
  if (event.type === "start") node = new Node(event);
  console.log(JSON.stringify(node?.on(event)));
}
