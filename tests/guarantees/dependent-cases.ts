/**
 * The cases that the search of wrong-steps.ts leaves out, each with the reason why it ends at an input that
 * only looks independent.
 */
export const dependentCases: Readonly<Record<string, string>> = {
  'compaction/clean-enough': 'it polls until the cleaner has run, which the next step relies on',
  'compaction/maximum-lag': 'it polls until the cleaner has run, which the next step relies on',
  'compaction/moved-start': 'it polls until the cleaner has run, which the next step relies on',
  'compaction/policy-changes': 'it polls until the cleaner has run, which the next step relies on',
  'compaction/young-in-between': 'it polls until the cleaner has run, which the next step relies on',
  'controller/internal-topics': 'one response has all the values of the topic',
  'controller/partitions-rehearsed': 'one check compares both responses',
  'controller/validate-only': 'one check compares both responses',
  'directories/failing': 'it polls until the broker has noticed the failure, which the next step relies on',
  'directories/failover': 'it polls for the state that the restart must keep',
  'directories/longest-name': 'a later label names a directory, which depends on the first move',
  'election/eligible-leaders': 'it polls for a state that the next step starts from',
  'election/eligible-replicas': 'it polls for a state that the next step starts from',
  'election/minimum-without-leader': 'it polls for the leaders after one restart',
  'fetch/backlog': 'each Fetch begins where the preceding one has ended',
  'fetch/busy-producers': 'each Fetch begins where the preceding one has ended',
  'groups/silent-member': 'it polls until the member is removed, which the next step relies on',
  'groups/slow-members':
    'it polls for the removals, and its members would expire while a response is missing',
  'isr/below-minimum': 'the write that times out is appended',
  'leader-and-isr/newer-controller': 'the first request raises the epoch',
  'log/images-file-for-directory': 'the next image needs a broker that has started',
  'log/images-renamed-segment': 'the next image needs a broker that has started',
  'log/killed': 'the next fault needs a broker that has recovered',
  'log/metadata-at-rest': 'the next fault needs a broker that has recovered',
  'log/written-after-recovery': 'the next fault needs a broker that has recovered',
  'markers/aborted-while-away': 'one check compares both reads',
  'membership/metadata-log': 'the first refusal tells the leader epoch',
  'membership/played-controller': 'the case answers the forwarded requests in their order',
  'offsets/after-an-election': 'it polls until the new leader answers',
  'purgatory/lost-leadership': 'both requests must be waiting before the election',
  'purgatory/no-lost-wake-up': 'each Fetch waits at the end of the preceding append',
  'purgatory/replicated-records': 'the same record wakes both requests',
  'quorum/unfinished-changes': 'the refusals need the first change to be under way',
  'retention/in-flight': 'the responses share one connection',
  'retention/intervals': 'it polls for the deletions, and compares their times',
  'state-machines/busy-topic':
    'expectNoEffect requires its examples, because later steps need the same state',
  'state-machines/proposals': 'its rows lead through the states of one recovery',
  'state-machines/topic-znodes': 'it polls to see whether the controller still works',
  'tiered/new-replica-producers': 'each Fetch begins where the preceding one has ended',
  'transactions/offsets-of-two-producers':
    'the first read decides whether the others can be judged, and it polls for the commit',
};
