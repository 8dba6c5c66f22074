/**
 * What the broker under test (the subject) states about its design, as far as that decides which faults it
 * gets and must survive.
 */
import { boundaryFaults, type OfferedFault } from './boundary-faults.ts';
import type { Subject } from './subject.ts';

export interface Design {
  readonly offeredFaults: readonly OfferedFault[];
  /** Whether one replica survives the loss of its leader. It is `undefined` if that is not known. */
  readonly hasSharedStorage: boolean | undefined;
  /** The only replication factor that topics may have, if the subject states one. */
  readonly replicationFactor: number | undefined;
  /** Whether clients see several nodes as one broker, behind a single address. */
  readonly hidesNodes: boolean;
  /** A node that has lost its disk helps no outdated node to win an election. */
  readonly survivesWipedVoter: boolean;
  readonly syncsEveryWrite: boolean;
  readonly hasCaseInsensitiveFiles: boolean;
}

export const designOf = (subject: Subject): Design => ({
  offeredFaults: subject.offeredFaults ?? [],
  hasSharedStorage: subject.hasSharedStorage ?? (subject.linksCarryMetadata ? false : undefined),
  replicationFactor: subject.limits?.replicationFactor,
  hidesNodes: subject.offeredFaults?.some(({ kind }) => boundaryFaults[kind].boundary === 'address') === true,
  survivesWipedVoter: subject.survivesWipedVoter === true,
  syncsEveryWrite: subject.syncsEveryWrite === true,
  hasCaseInsensitiveFiles: subject.hasCaseInsensitiveFiles === true,
});
