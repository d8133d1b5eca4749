// Requests between nodes: JSON over persistent HTTP connections. All of them are idempotent.
'use strict';
const http = require('node:http');
const { parse_address } = require('./config');

const MAX_MESSAGE_BYTES = 8 << 20;
const TIMEOUT_MS = 2000;
const MIN_BYTES_PER_MS = 250;
const agent = new http.Agent({ keepAlive: true, maxFreeSockets: 4 });

/** An expected failure of a request. Any other exception ends the process. */
class Failure extends Error {
  /** @param {number} status @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Turns an expected failure into null. @param {Error} error @returns {null} */
function tolerate(error) {
  if (error instanceof Failure) return null;
  throw error;
}

/** @param {http.IncomingMessage} stream @param {number} limit_bytes @returns {Promise<Buffer>} */
async function read_body(stream, limit_bytes) {
  const chunks = [];
  let total_bytes = 0;
  try {
    for await (const chunk of stream) {
      total_bytes += chunk.length;
      if (total_bytes <= limit_bytes) chunks.push(chunk);
    }
  } catch (error) {
    throw new Failure(400, `incomplete body: ${error.message}`);
  }
  if (total_bytes > limit_bytes) throw new Failure(413, `body exceeds ${limit_bytes} bytes`);
  return Buffer.concat(chunks);
}

/**
 * @param {{name?: string, address: string}} peer A seed has no name.
 * @param {string} method @param {object} message @returns {Promise<any>} @throws {Failure}
 */
async function call(peer, method, message) {
  const body = Buffer.from(JSON.stringify({ ...message, to: peer.name }));
  let request;
  let timer;
  /** @param {number} transfer_bytes @returns {void} */
  const set_deadline = (transfer_bytes) => {
    clearTimeout(timer);
    timer = setTimeout(() => request.destroy(new Error('timed out')), TIMEOUT_MS + transfer_bytes / MIN_BYTES_PER_MS);
  };
  try {
    request = http.request({ ...parse_address(peer.address), agent, method: 'POST', path: `/peer/${method}` });
    set_deadline(body.length);
    const response = await new Promise((resolve, reject) => request.on('response', resolve).on('error', reject).end(body));
    set_deadline(Number(response.headers['content-length'] ?? 0));
    const text = String(await read_body(response, MAX_MESSAGE_BYTES));
    if (response.statusCode !== 200) throw new Error(text.trim());
    return JSON.parse(text);
  } catch (error) {
    // A pooled connection may predate the peer's restart. Each retry uses up one such connection.
    if (request?.reusedSocket && error.code === 'ECONNRESET') return call(peer, method, message);
    throw new Failure(503, `${method} to ${peer.name ?? peer.address}: ${error.message}`);
  } finally {
    clearTimeout(timer);
  }
}

module.exports = { MAX_MESSAGE_BYTES, Failure, tolerate, read_body, call };
