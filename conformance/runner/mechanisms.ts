/** The mechanisms in the order of the chapters. Chapter, reference folder and suite of a mechanism have the same slug. */
export const mechanisms = [
  { slug: 'protocol', title: 'Protocol', areas: ['WIRE', 'RSP'] },
  { slug: 'requests', title: 'Requests', areas: ['PIPE'] },
  { slug: 'purgatory', title: 'Purgatory', areas: ['PURG'] },
  { slug: 'records', title: 'Records', areas: ['BAT'] },
  { slug: 'metadata', title: 'Metadata', areas: ['META'] },
  { slug: 'controller', title: 'Topics', areas: ['TOP'] },
  { slug: 'produce', title: 'Produce', areas: ['PRD'] },
  { slug: 'validation', title: 'Validation', areas: ['VAL'] },
  { slug: 'idempotence', title: 'Idempotence', areas: ['IDM'] },
  { slug: 'fetch', title: 'Fetch', areas: ['FET'] },
  { slug: 'offsets', title: 'Offsets', areas: ['LOF', 'OLE'] },
  { slug: 'log', title: 'Log', areas: ['LOG', 'RCV', 'CKP'] },
  { slug: 'index', title: 'Index', areas: ['IDX'] },
  { slug: 'config', title: 'Configuration', areas: ['CFG'] },
  { slug: 'retention', title: 'Retention', areas: ['RET', 'DRC'] },
  { slug: 'markers', title: 'Transaction markers', areas: ['MARK'] },
  { slug: 'compaction', title: 'Compaction', areas: ['CMP'] },
  { slug: 'directories', title: 'Log directories', areas: ['DIR'] },
  { slug: 'legacy', title: 'Old message formats', areas: ['OLD'] },
  { slug: 'groups', title: 'Classic consumer groups', areas: ['GRP', 'ASG'] },
  { slug: 'committed-offsets', title: 'Committed offsets', areas: ['GOF'] },
  { slug: 'transactions', title: 'Transactions', areas: ['TXN'] },
  { slug: 'consumer-groups', title: 'Consumer groups', areas: ['CGP'] },
  { slug: 'fetch-sessions', title: 'Fetch sessions', areas: ['FSN'] },
  { slug: 'zookeeper-membership', title: 'Membership with ZooKeeper', areas: ['MEM'] },
  { slug: 'controller-election', title: 'Controller election', areas: ['CEL', 'FOV'] },
  { slug: 'leader-and-isr', title: 'LeaderAndIsr', areas: ['CTL'] },
  { slug: 'state-machines', title: 'State machines', areas: ['STM'] },
  { slug: 'broker-failure', title: 'Lost brokers', areas: ['FAI', 'SHD'] },
  { slug: 'metadata-snapshots', title: 'Metadata snapshots', areas: ['SNP', 'FEA'] },
  { slug: 'replication', title: 'Replication', areas: ['REP', 'LEC'] },
  { slug: 'isr', title: 'In-sync replicas', areas: ['ISR', 'FEN'] },
  { slug: 'election', title: 'Leader election', areas: ['ELE'] },
  { slug: 'reassignment', title: 'Reassignment', areas: ['RAS'] },
  { slug: 'membership', title: 'Brokers and controllers', areas: ['REG'] },
  { slug: 'quorum', title: 'Metadata quorum', areas: ['QUO'] },
  { slug: 'migration', title: 'Migration from ZooKeeper to KRaft', areas: ['MIG'] },
  { slug: 'guarantees', title: 'Guarantees of a cluster', areas: ['GUA', 'ACK'] },
  { slug: 'clients', title: 'Client libraries', areas: ['CLT'] },
  { slug: 'authentication', title: 'Authentication', areas: ['AUN'] },
  { slug: 'authorization', title: 'Authorization', areas: ['ACL'] },
  { slug: 'quotas', title: 'Quotas', areas: ['QTA'] },
  { slug: 'tiered', title: 'Tiered storage', areas: ['TIR'] },
] as const;

/** The mechanism of a case: the first part of its id. */
export const mechanismOf = (caseId: string): string => caseId.split('/')[0] ?? caseId;

/** The mechanism of a requirement, by the area in its id. */
export function mechanismOfRequirement(id: string): string {
  const area = id.split('-')[0] ?? '';
  return (
    mechanisms.find((mechanism) => (mechanism.areas as readonly string[]).includes(area))?.slug ?? 'other'
  );
}
