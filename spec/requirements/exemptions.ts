/**
 * Exemptions: the evidence (code, case or mutant) that a requirement lacks, and why. An exemption for
 * evidence that exists fails the build.
 *
 * Shape   id → what is missing, a typed reason, why in words, and until when where an end is known.
 */
import type { RequirementId } from './index.ts';

export type Evidence = 'code' | 'case' | 'mutant';

/**
 * `not-observable` no test can observe it from outside; `environment` observable, but not with the operations
 * of an adapter; `advisory` a recommendation without a verdict; `pending` it needs a mechanism that the
 * reference does not have yet (`until` names it).
 */
export type ExemptionReason = 'not-observable' | 'environment' | 'advisory' | 'pending';

export interface Exemption {
  readonly missing: readonly Evidence[];
  readonly reason: ExemptionReason;
  readonly why: string;
  readonly until?: string;
}

const onlyVectors = (why: string): Exemption => ({ missing: ['mutant'], reason: 'not-observable', why });

const hidden = (why: string): Exemption => ({
  missing: ['case', 'mutant'],
  reason: 'not-observable',
  why,
});

/** A violation can be observed, and no case sets up what it takes. */
const notSetUp = (why: string): Exemption => ({
  missing: ['case', 'mutant'],
  reason: 'environment',
  why,
});

/** No case sets up what it takes, but a mutant fails a unit test of the reference. */
const onlyUnitTests = (why: string): Exemption => ({ missing: ['case'], reason: 'environment', why });

const overTls: Exemption = {
  missing: ['mutant'],
  reason: 'environment',
  why: 'Mutants run in the simulator, which has no TLS. The case runs on the reference on sockets.',
};

/** Brokers only pass on what the consumer that leads a group has assigned. */
const consumersOwn: Exemption = {
  missing: ['code', 'mutant'],
  reason: 'not-observable',
  why: 'The consumer that leads the group assigns the partitions. Libraries are tested against the results of Apache Kafka.',
};

export const exemptions: Partial<Record<RequirementId, Exemption>> = {
  'ASG-001': consumersOwn,
  'ASG-002': consumersOwn,
  'ASG-003': consumersOwn,
  'ASG-004': consumersOwn,
  'META-036': {
    missing: ['code', 'case', 'mutant'],
    reason: 'environment',
    why: 'The reference is no proxy. For a subject with `upstream`, the runner checks each response of every case.',
  },
  'PRD-032': {
    missing: ['code', 'mutant'],
    reason: 'not-observable',
    why: 'The producer chooses the partition. Libraries are tested against the results of Apache Kafka.',
  },
  'CFG-049': {
    missing: ['code', 'mutant'],
    reason: 'not-observable',
    why: 'The reference has no thread pools.',
  },
  'WIRE-020': onlyVectors(
    'Each id that the broker writes is read with the same alphabet. The vectors test both codecs.',
  ),
  'WIRE-019': onlyVectors('The golden messages test both codecs in every version.'),
  'BAT-004': onlyVectors(
    'Consumers skip an empty batch whatever its fields are. The golden batches test both codecs.',
  ),
  'BAT-009': onlyVectors('Only a reader can observe where it stops. The damaged streams test both codecs.'),
  'BAT-010': onlyVectors('The OLD requirements cover the broker. The golden messages test both codecs.'),
  'QUO-002': {
    missing: ['case'],
    reason: 'not-observable',
    why: 'Responses do not name the role. A unit test compares the table of the reference with that of the chapter.',
  },
  'QUO-004': onlyUnitTests('The runner starts no cluster that cannot work. A unit test covers it.'),
  'FSN-020': {
    missing: ['case', 'mutant'],
    reason: 'environment',
    why: 'A session reaches its highest epoch only after 2,147,483,647 requests. A unit test covers it.',
  },
  'LOG-008': onlyUnitTests(
    'No adapter operation starts a second process on a directory. Tests of the node host and of the command cover it.',
  ),
  'META-026': {
    missing: ['case', 'mutant'],
    reason: 'environment',
    why: 'An adapter gives one address for each broker. A test of the node host covers it.',
  },
  'LOG-017': {
    missing: ['case', 'mutant'],
    reason: 'environment',
    why: 'No adapter operation limits the file handles of a running process. A test with the simulated disk covers it.',
  },
  'DIR-018': onlyUnitTests(
    'No adapter operation makes a single disk call fail. The crash-point tests do so at every call of the reference.',
  ),
  'REG-012': onlyUnitTests(
    'It requires starting a node on the directory of a node with another role. A unit test covers it.',
  ),
  'REG-046': onlyUnitTests(
    'A case cannot hold a node between its registration and the arrival of that record in its metadata.',
  ),
  'LEC-003': onlyUnitTests(
    'No adapter operation crashes a broker between a truncation or a flush and its next write of the epochs.',
  ),
  'RET-017': onlyUnitTests(
    'Only a power failure between two disk operations shows it, on a file system that reorders the changes of a directory.',
  ),
  'REP-032': onlyUnitTests(
    'Only a power failure between two disk operations shows it. The crash-point tests cut the power at every call of the reference.',
  ),
  'MEM-002': {
    missing: ['case', 'mutant'],
    reason: 'environment',
    why: 'No adapter operation starts a broker without an id. A unit test covers it.',
  },
  'STM-001': hidden('Only the controller knows these states. A unit test covers the table.'),
  'STM-002': hidden('Only the controller knows these states. A unit test covers the table.'),
  'SNP-003': onlyUnitTests(
    'Only a power failure shows it. A unit test cuts the power at every disk operation.',
  ),
  'ACL-026': hidden(
    'A case cannot hold a node in the middle of its start. Unit tests and the intruder of the simulator check it.',
  ),
  'ACL-032': hidden(
    'Accounts reach only the listeners of brokers. A unit test sends each request to a controller.',
  ),
  'MIG-001': hidden(
    'Responses do not name the state. A unit test compares the table of the reference with that of the chapter.',
  ),
  'MIG-011': onlyUnitTests(
    'It requires a write that is in flight while another controller takes over. A unit test covers it.',
  ),
  'MIG-019': notSetUp(
    'No adapter operation changes the setting of a cluster in KRaft mode. A unit test covers it.',
  ),
  'AUN-024': notSetUp(
    'No operation gives a subject the keys of an issuer. A test of the reference signs tokens and checks each condition.',
  ),
  'AUN-039': notSetUp(
    'The nodes of a secured subject reach each other as its adapter has set them up. Tests of the reference run clusters with each mechanism.',
  ),
  'AUN-029': overTls,
  'AUN-030': overTls,
  'AUN-031': overTls,
};
