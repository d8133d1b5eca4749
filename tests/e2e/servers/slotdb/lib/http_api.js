// HTTP routing for clients, operators and peers.
'use strict';
const { read, write } = require('./coordinator');
const { handle_peer } = require('./peer_api');
const { slot_of } = require('./record');
const { MAX_MESSAGE_BYTES, Failure, read_body, tolerate } = require('./transport');

const MAX_KEY_BYTES = 512;
const MAX_VALUE_BYTES = 4 << 20;

/** @typedef {import('../server').Node} Node */
/** @typedef {import('node:http').IncomingMessage} Request */
/** @typedef {{status: number, body?: string|Buffer, version?: string}} Reply */

/** @template T @param {() => T} parser @returns {T} */
function parse(parser) {
  try {
    return parser();
  } catch (error) {
    throw new Failure(400, error.message);
  }
}

/** @param {Node} node @param {Request} request @param {string} key @param {string} view @returns {Promise<Reply>} */
async function route_key(node, request, key, view) {
  if (!key || Buffer.byteLength(key) > MAX_KEY_BYTES) throw new Failure(400, `a key has 1 to ${MAX_KEY_BYTES} bytes`);
  switch (`${request.method} ${view}`) {
    case 'PUT cluster': {
      const value = (await read_body(request, MAX_VALUE_BYTES)).toString('base64');
      return { status: 204, version: await write(node, { key, value }) };
    }
    case 'DELETE cluster':
      return { status: 204, version: await write(node, { key, value: null }) };
    case 'GET cluster':
    case 'GET local': {
      const record = view === 'local' ? handle_peer(node, 'read', { key }).record : await read(node, key);
      if (!record || record.value === null) return { status: 404, body: 'missing\n', version: record?.version };
      return { status: 200, body: Buffer.from(record.value, 'base64'), version: record.version };
    }
    case 'GET owners':
      if (node.roster.state === 'new') throw new Failure(503, 'not ready');
      return { status: 200, body: node.roster.owners(slot_of(key)).map(({ name }) => `${name}\n`).join('') };
    default:
      throw new Failure(400, 'unsupported method or view');
  }
}

/** @param {Node} node @param {Request} request @returns {Promise<Reply>} */
async function route(node, request) {
  if (node.stopping) throw new Failure(503, 'shutting down');
  const { roster, membership, replication } = node;
  const { pathname, searchParams } = parse(() => new URL(request.url, 'http://localhost'));
  if (pathname.startsWith('/keys/')) {
    const key = parse(() => decodeURIComponent(pathname.slice('/keys/'.length)));
    return route_key(node, request, key, searchParams.get('view') ?? 'cluster');
  }
  if (request.method === 'POST' && pathname.startsWith('/peer/')) {
    const body = await read_body(request, MAX_MESSAGE_BYTES);
    const reply = handle_peer(node, pathname.slice('/peer/'.length), parse(() => JSON.parse(String(body))));
    return { status: 200, body: JSON.stringify(reply) };
  }
  switch (`${request.method} ${pathname}`) {
    case 'GET /health':
      return { status: 200, body: `${roster.state} ${replication.ready.size}/${roster.owned.length}\n` };
    case 'GET /members': {
      const lines = roster.members.map((member) =>
        `${member.name} ${member.address} ${member.state} ${membership.is_up(member) ? 'up' : 'down'}\n`);
      return { status: 200, body: lines.join('') };
    }
    case 'DELETE /members/self':
      membership.decommission();
      return { status: 202, body: `${roster.state}\n` };
    default:
      throw new Failure(400, 'unknown request');
  }
}

/** @param {Node} node @param {Request} request @param {import('node:http').ServerResponse} response @returns {Promise<void>} */
async function serve(node, request, response) {
  const { status, body, version } = await route(node, request).catch((error) => {
    tolerate(error);
    return { status: error.status, body: `${error.message}\n` };
  });
  response.statusCode = status;
  if (body) response.setHeader('Content-Type', Buffer.isBuffer(body) ? 'application/octet-stream' : 'text/plain');
  if (version) response.setHeader('X-Version', version);
  if (node.stopping) response.setHeader('Connection', 'close');
  response.end(body);
}

module.exports = { serve };
