/**
 * Maps cases and requirements to the mechanisms of Kafka, by which a report groups its counts. The chapter,
 * the reference folder and the suite of a mechanism have the same slug. `areas` are the prefixes of its
 * requirements.
 */
const mechanisms = [
  { slug: 'protocol', areas: ['WIRE', 'RSP'] },
  { slug: 'requests', areas: ['PIPE'] },
  { slug: 'purgatory', areas: ['PURG'] },
  { slug: 'records', areas: ['BAT'] },
  { slug: 'metadata', areas: ['META'] },
  { slug: 'controller', areas: ['TOP'] },
  { slug: 'produce', areas: ['PRD'] },
  { slug: 'validation', areas: ['VAL'] },
  { slug: 'idempotence', areas: ['IDM'] },
  { slug: 'fetch', areas: ['FET'] },
  { slug: 'offsets', areas: ['LOF', 'OLE'] },
  { slug: 'log', areas: ['LOG', 'RCV', 'CKP'] },
  { slug: 'index', areas: ['IDX'] },
  { slug: 'config', areas: ['CFG'] },
  { slug: 'retention', areas: ['RET', 'DRC'] },
  { slug: 'markers', areas: ['MARK'] },
  { slug: 'compaction', areas: ['CMP'] },
  { slug: 'directories', areas: ['DIR'] },
  { slug: 'legacy', areas: ['OLD'] },
  { slug: 'groups', areas: ['GRP', 'ASG'] },
  { slug: 'committed-offsets', areas: ['GOF'] },
  { slug: 'transactions', areas: ['TXN'] },
  { slug: 'consumer-groups', areas: ['CGP'] },
  { slug: 'fetch-sessions', areas: ['FSN'] },
  { slug: 'zookeeper-membership', areas: ['MEM'] },
  { slug: 'controller-election', areas: ['CEL', 'FOV'] },
  { slug: 'leader-and-isr', areas: ['CTL'] },
  { slug: 'state-machines', areas: ['STM'] },
  { slug: 'broker-failure', areas: ['FAI', 'SHD'] },
  { slug: 'metadata-snapshots', areas: ['SNP', 'FEA'] },
  { slug: 'replication', areas: ['REP', 'LEC'] },
  { slug: 'isr', areas: ['ISR', 'FEN'] },
  { slug: 'election', areas: ['ELE'] },
  { slug: 'reassignment', areas: ['RAS'] },
  { slug: 'membership', areas: ['REG'] },
  { slug: 'quorum', areas: ['QUO'] },
  { slug: 'migration', areas: ['MIG'] },
  { slug: 'guarantees', areas: ['GUA', 'ACK'] },
  { slug: 'clients', areas: ['CLT'] },
  { slug: 'authentication', areas: ['AUN'] },
  { slug: 'authorization', areas: ['ACL'] },
  { slug: 'quotas', areas: ['QTA'] },
  { slug: 'tiered', areas: ['TIR'] },
] as const;

/** Returns the mechanism of a case, which is the first part of its id. */
export const mechanismOf = (caseId: string): string => caseId.split('/')[0] ?? caseId;

/** Returns the mechanism of a requirement, by the prefix of its id. */
export function mechanismOfRequirement(id: string): string {
  const area = id.split('-')[0] ?? '';
  return (
    mechanisms.find((mechanism) => (mechanism.areas as readonly string[]).includes(area))?.slug ?? 'other'
  );
}
