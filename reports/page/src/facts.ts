// The names that facts have in a picture, and which of them matter most where there is room for few.

const LONG = 40; // letters of a line that are shown

/** null: the fact is a dot without a name. */
export function short_name(kind: string, text: string): string | null {
  const field = (name: string): string | undefined =>
    new RegExp(`\\b${name}: "?([^",}]*)`).exec(text)?.[1];
  // What a program says of itself stands there as it is: `Logged{now leading}`.
  const said = (): string => {
    const all = text.slice(kind.length + 1, -1);
    return all.length > LONG ? `${all.slice(0, LONG)}…` : all;
  };
  switch (kind) {
    case 'BecameLeader':
      return `leader, term ${field('term') ?? '?'}`;
    case 'GateOpened':
      return field('claims_repaired') === 'true' ? 'claims repaired' : 'serves reads';
    case 'MemberRemoved':
      return `${field('node') ?? 'a member'} removed`;
    case 'MemberAdded':
      return `${field('node') ?? 'a member'} added`;
    case 'FaultInjected':
      return field('target') ?? 'fault';
    case 'LeadingShown':
      return field('leads') === 'false' ? 'no longer leader' : 'leader';
    case 'Logged':
      return said() || 'says';
    case 'ReplayMayDiffer':
      return 'a replay may differ';
    case 'ProgramFailed':
      return `fails: ${said() || '?'}`;
    default:
      return PLAIN[kind] ?? null;
  }
}

const PLAIN: Record<string, string> = {
  ProcessCrashed: 'crashes',
  ProcessHalted: 'halts',
  ProcessStarted: 'starts',
  DiskWiped: 'disk wiped',
  StorageCorrupt: 'disk corrupt',
  LostLeadership: 'lost leadership',
  GateClosed: 'rejects reads',
  RepairStarted: 'repair starts',
  RepairCompleted: 'repair done',
  RepairFailed: 'repair failed',
  FaultEnded: 'fault ends',
};

/** Facts of such a kind are always drawn; the others as far as there is room. */
export const matters = (kind: string): boolean => short_name(kind, '') !== null;

const ORDER = [
  'FaultInjected',
  'ProgramFailed',
  'ReplayMayDiffer',
  'ProcessCrashed',
  'ProcessHalted',
  'DiskWiped',
  'StorageCorrupt',
  'BecameLeader',
  'LeadingShown',
  'MemberRemoved',
  'MemberAdded',
  'ProcessStarted',
  'GateOpened',
];

/** Lower matters more. */
export const weight = (kind: string): number => {
  const at = ORDER.indexOf(kind);
  return at < 0 ? ORDER.length : at;
};

export const grave = (kind: string): boolean => weight(kind) < ORDER.indexOf('BecameLeader');
