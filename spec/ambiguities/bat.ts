/** Questions about records that Apache Kafka's releases, or honest implementations, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const batAmbiguities = [
  {
    id: 'AMB-BAT-1',
    question:
      'Does a broker validate the length of a record inside a compressed batch against the size of its fields?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer: 'no: the batch is stored; without compression it gets INVALID_RECORD (87)',
      },
    ],
    permitted: ['reject it', 'store it'],
    rationale: `The validator skips the keys and values of compressed records and does not use the length. This is an
      omission, and ktck reports it as a warning.`,
    requirements: ['BAT-011', 'BAT-005'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-BAT-2',
    question:
      'Does a broker validate the framing of compressed records: checksums, sizes and trailing bytes?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'yes for gzip and zstd, and for header and blocks of LZ4; no for checksum and size of the content of an ' +
          'LZ4 frame (KAFKA-20528), nor for bytes after a gzip member or an LZ4 frame',
      },
    ],
    permitted: ['store the batch', 'reject it'],
    rationale: `The records are intact, and the checksum of the batch covers all their bytes. A broker that rejects such a
      batch breaks producers that work with Apache Kafka. A reader has to accept it, because any log may contain
      one. The reference and \`ktck check\` behave like Apache Kafka.`,
    requirements: ['BAT-014'] satisfies readonly RequirementId[],
  },
];
