// Scenarios of the built-in store that differ in their data types, versions, replication, repair and
// faults. All of them read every node directly, again and again.

const CAUSAL = ['version-vector', 'dvv'];
const ORDERED = ['timestamp', 'hlc'];
const SYNCS = [
  'none',
  'merkle',
  'hinted-handoff',
  'read-repair',
  'rejoin-sync',
  'hook-copy',
  'delta-log',
  'versioned-merge',
];

/** A small generator (mulberry32), so that a number always gives the same scenario. */
function random_of(seed) {
  let state = Math.imul(seed, 0x9e3779b9);
  return (n) => {
    state = (state + 0x6d2b79f5) | 0;
    let t = Math.imul(state ^ (state >>> 15), 1 | state);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) % n;
  };
}

/** Returns the kind of its data, and the scenario as an object. */
export function generated_run(number) {
  const below = random_of(number);
  const any = (all) => all[below(all.length)];
  const kind = ['register', 'counter', 'set', 'siblings', 'leader'][number % 5];
  const nodes = 3 + below(2);
  const node = () => `node-${1 + below(nodes)}`;
  const sync = any(SYNCS.filter((each) => kind !== 'siblings' || each !== 'hook-copy'));
  const data = {
    register: () => ({
      versions: any([...ORDERED, ...(sync === 'hook-copy' ? ['none'] : [])]),
      sync,
    }),
    counter: () => ({ versions: any(ORDERED), conflict: 'counter', sync }),
    set: () => ({ versions: any(ORDERED), conflict: 'set', sync }),
    siblings: () => ({ versions: any(CAUSAL), conflict: any(['siblings', 'longest']), sync }),
    leader: () => ({ replicate: any(['raft', 'primary']) }),
  }[kind]();
  if (data.sync === 'merkle') data.sync = { merkle: { period: '2s' } };
  const mix = {
    counter: { read: '20%', increment: '80%' },
    set: { read: '35%', add: '45%', discard: '20%' },
  }[kind] ?? { read: '25%', write: '55%', delete: '20%' };

  // Each fault has three seconds of its own.
  const faults = [1, 4, 7].flatMap((second) => {
    const at = `${second * 1000 + below(500)}ms`;
    const later = `${second * 1000 + 2400}ms`;
    const [target, lasts] = [node(), `${200 + below(1800)}ms`];
    return any([
      [{ at, crash: { target, of: any(['machine', 'process']) }, for: lasts }],
      [{ at, isolate: target, for: lasts }],
      [{ at, pause: target, for: lasts }],
      [{ at, restart: { target, wipe: any([true, 'data', 'half', 'consensus']) } }],
      [
        { at, backup: target },
        { at: later, restore: target },
      ],
      [
        { at, 'slow-disk': { target, factor: 1, extra: '400ms' }, for: '2s' },
        {
          at: `${second * 1000 + 1500}ms`,
          crash: { target, of: any(['machine', 'process']) },
          for: '500ms',
        },
      ],
    ]);
  });
  const is_preloaded = mix.write && below(3) === 0;
  const keys = 'key-1..key-3';
  // Nobody writes the last of the preloaded keys that are read.
  const read_keys = is_preloaded ? 'key-1..key-4' : keys;
  const reads = Array.from({ length: nodes }, (_, i) => ({
    at: '10ms',
    background: true,
    read: { keys: read_keys, via: `node-${i + 1}`, direct: true, client: `client-${4 + i}` },
  }));
  const rounds = Array.from({ length: 24 }, (_, round) =>
    reads.map((each) => ({ ...each, at: `${10 + 530 * round}ms` })),
  );
  const load = { keys, for: '9s', clients: 3, mix, think: '50ms..400ms' };
  const steps = [{ at: '400ms', background: true, workload: load }, ...faults, ...rounds.flat()];
  const ms = ({ at }) => parseInt(at);
  return {
    kind,
    scenario: {
      format: 1,
      seed: number,
      cluster: { nodes, clients: 3 + nodes, partitions: 2, replication: any([2, 3, 3]) },
      membership: { interval: '300ms', timeout: '200ms', failures: any([3, 20]) },
      client: { timeout: '400ms', ...(data.sync && { write: any(['one', 'quorum']) }) },
      ...(is_preloaded && { preload: { keys: 'key-1..key-6', 'value-size': '24B' } }),
      ...data,
      timeline: steps.toSorted((a, b) => ms(a) - ms(b)),
    },
  };
}
