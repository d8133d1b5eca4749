// Command-line parsing for the server.
'use strict';

const BUGS = [
  'skip-down-peers', 'serve-gained-slots', 'stale-cursor', 'expire-tombstones', 'abandon-dead-peers',
  'ignore-handoff-errors', 'handoff-overwrites', 'departed-peer-reply', 'unsynced-compaction', 'unbounded-batch',
];
const USAGE = 'usage: server.js --name NAME --listen HOST:PORT --data DIR --seeds HOST:PORT,HOST:PORT,...\n' +
  '                 [--advertise HOST:PORT] [--copies N] [--bugs NAME,...]';

/**
 * @typedef {{name: string, listen: string, advertise: string, data: string, seeds: string[],
 *   copies: number, bugs: Set<string>}} Config
 */

/** @param {string} address @returns {{host: string, port: number}} */
function parse_address(address) {
  const match = /^([\w.-]+):([1-9]\d*)$/.exec(address);
  if (!match || Number(match[2]) > 65535) throw new Error(`expected HOST:PORT, got "${address}"`);
  return { host: match[1], port: Number(match[2]) };
}

/** @param {string[]} args @returns {Config} @throws {Error} If an option is unknown, missing or invalid. */
function parse_config(args) {
  const options = { name: '', listen: '', advertise: '', data: '', seeds: '', copies: '3', bugs: '' };
  for (let i = 0; i < args.length; i++) {
    const [, flag, inline] = /^--(\w+)(?:=(.*))?$/.exec(args[i]) ?? [];
    if (!Object.hasOwn(options, flag)) throw new Error(`unknown option ${args[i]}`);
    options[flag] = inline ?? args[++i];
    if (options[flag] === undefined) throw new Error(`--${flag} needs a value`);
  }
  for (const flag of ['name', 'listen', 'data', 'seeds']) {
    if (!options[flag]) throw new Error(`--${flag} is required`);
  }
  if (!/^[\w.-]+$/.test(options.name)) throw new Error('--name may contain letters, digits, "_", "." and "-"');
  if (!/^[2-9]$/.test(options.copies)) throw new Error('--copies must be between 2 and 9');
  const advertise = options.advertise || options.listen;
  const seeds = [...new Set(options.seeds.split(','))];
  [options.listen, advertise, ...seeds].forEach(parse_address);
  if (advertise.startsWith('0.0.0.0:')) throw new Error('--advertise must be an address that peers can reach');
  if (seeds.every((seed) => seed === advertise)) throw new Error('--seeds must include another node');
  const bugs = new Set(options.bugs.split(',').filter(Boolean));
  for (const bug of bugs) {
    if (!BUGS.includes(bug)) throw new Error(`unknown bug "${bug}"`);
  }
  return { ...options, advertise, seeds, bugs, copies: Number(options.copies) };
}

module.exports = { USAGE, parse_address, parse_config };
