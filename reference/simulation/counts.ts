/** How often something has happened in a simulation. What did not happen was not tested. */
export const countNames = {
  acknowledged: 'records acknowledged',
  batchesRead: 'batches read',
  offsetCommits: 'offset commits',
  transactions: 'transactions',
  timeouts: 'transaction timeouts',
  groupsChecked: 'offsets of former groups checked',
  assignments: 'assignments of consumers',
  settingChanges: 'changes of settings',
  refusals: 'requests of the intruder refused',
  cancellations: 'reassignments cancelled',
  committed: 'records committed',
  leaders: 'leaders elected',
  crashes: 'stops and crashes',
  powerFailures: 'of them with loss of unflushed bytes',
  pauses: 'pauses',
  cuts: 'cuts',
  slowLinks: 'slow links',
  lateApis: 'late APIs',
  holds: 'holds of connections',
  diskErrors: 'disk errors',
  failedDirectories: 'failed log directories',
  remoteFaults: 'faults of the remote tier',
  lateStarts: 'late starts',
  harmedFiles: 'starts with lost or damaged files',
  elections: 'elections',
  isrShrinks: 'ISR shrinks',
  isrExpands: 'ISR expands',
  truncations: 'truncations',
  uncleanElections: 'unclean elections',
  localDeletions: 'deletions of copied segments',
  remoteStarts: 'followers begun from the remote tier',
  remoteReads: 'remote reads',
  remoteRemovals: 'removals of remote objects',
} as const;

export type CountName = keyof typeof countNames;
export type Counts = Record<CountName, number>;

export const noCounts = (): Counts =>
  Object.fromEntries(Object.keys(countNames).map((name) => [name, 0])) as Counts;
