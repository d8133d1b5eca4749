// Numbers as people read them.

const UNITS: [string, number][] = [
  ['s', 1e9],
  ['ms', 1e6],
  ['µs', 1e3],
  ['ns', 1],
];

/** A moment, in seconds with as many decimals as `step` nanoseconds need. */
export function moment(ns: number, step = 1e6): string {
  const decimals = Math.min(9, Math.max(0, Math.ceil(9 - Math.log10(Math.max(1, step)) - 1e-9)));
  // Cut off, not rounded, as everywhere: who compares the page with a report finds the same moment.
  return `${(Math.trunc(ns / 10 ** (9 - decimals)) / 10 ** decimals).toFixed(decimals)}s`;
}

/** A length of time in the unit that suits it. */
export function duration(ns: number): string {
  const size = Math.abs(ns);
  if (size === 0) return '0';
  if (size >= 120e9) return `${trim((ns / 60e9).toPrecision(3))} min`;
  const [unit, scale] = UNITS.find(([, s]) => size >= s) ?? ['ns', 1];
  return `${trim((ns / scale).toPrecision(3))} ${unit}`;
}

export function bytes(n: number): string {
  const size = Math.abs(n);
  if (size < 1024) return `${n} B`;
  const unit = size < 1024 ** 2 ? 1 : size < 1024 ** 3 ? 2 : 3;
  return `${trim((n / 1024 ** unit).toPrecision(3))} ${['', 'KiB', 'MiB', 'GiB'][unit]}`;
}

/** Unlike `toLocaleString`, it is fast enough for the labels of every frame. */
const grouped = (n: number): string => String(n).replace(/\B(?=(\d{3})+$)/g, ',');

export const count = (n: number): string =>
  Number.isInteger(n) || Math.abs(n) >= 1000 ? grouped(Math.round(n)) : trim(n.toPrecision(4));

const trim = (text: string): string =>
  text.includes('e')
    ? Number(text).toLocaleString('en-US')
    : text.replace(/(\.\d*?)0+$/, '$1').replace(/\.$/, '');

/** The declared unit of each metric. A share is in millionths. */
export type Units = Record<string, 'ns' | 'bytes' | 'share' | 'number'>;
export const units: Units = {};

export function metric(name: string, value: number | null | undefined): string {
  if (value === null || value === undefined) return 'never';
  if (units[name] === 'ns') return duration(value);
  if (units[name] === 'bytes') return bytes(value);
  if (units[name] === 'share') return `${(value / 10_000).toFixed(1)}%`;
  return count(value);
}

export const plural = (n: number, one: string, many = `${one}s`): string =>
  `${count(n)} ${n === 1 ? one : many}`;

/** With a full stop. */
export const sentence = (text: string | null): string =>
  text && !/[.!?]$/.test(text) ? `${text}.` : (text ?? '');

/** What an operation came to, as people say it. */
export function outcome(result: string): string {
  return result === 'unavailable' ? 'refused' : result.replace('-', ' ');
}

/** `node-1, node-2`, or the first few and how many more there are. */
export const name_list = (names: string[]): string =>
  names.length > 4
    ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more`
    : names.join(', ');

export const seed_text = (seed: number | string | bigint): string =>
  BigInt(seed).toLocaleString('en-US');
