/** Questions about Produce that releases of Apache Kafka, or correct brokers, answer differently. */
import type { RequirementId } from '../requirements/index.ts';

export const prdAmbiguities = [
  {
    id: 'AMB-PRD-1',
    question: 'What happens to a Produce request of version 0, 1 or 2?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2',
        answer: 'served; formats 0 and 1 are converted to format 2',
      },
      {
        product: 'Apache Kafka',
        release: '4.3.1',
        answer: 'advertised by ApiVersions (0 to 13), but the connection is closed without a response',
      },
    ],
    permitted: ['serve it', 'close the connection', 'do not advertise it'],
    rationale: `librdkafka infers support for compression from the advertised range of Produce, and sends uncompressed batches
      if versions 0 to 2 are missing. Apache Kafka therefore advertises these versions although it does not serve
      them.`,
    requirements: ['PRD-030'] satisfies readonly RequirementId[],
  },
  {
    id: 'AMB-PRD-2',
    question: 'What does Produce return for a partition with null records?',
    observed: [
      {
        product: 'Apache Kafka',
        release: '3.9.2, 4.3.1',
        answer:
          'no response: the handler fails twice and the connection stays muted; other connections are not affected',
      },
      {
        product: 'Apache Kafka',
        release: '2.8.2',
        answer: 'UNKNOWN_SERVER_ERROR (−1), or the connection closes',
      },
    ],
    permitted: ['an error', 'close the connection'],
    rationale: `The schema allows null. The missing response is a bug of Apache Kafka. It is reported as a warning, because
      PRD-027 is a SHOULD.`,
    requirements: ['PRD-027', 'PRD-013'] satisfies readonly RequirementId[],
  },
];
