/**
 * Each broker chooses its own topic ids, member ids and producer ids, so a generated request cannot contain
 * them. This class learns them from the responses in one sequence, and later requests refer to them. Topics,
 * groups and transactional ids are named by placeholders such as `@topic-plain`, in which `@` stands for the
 * prefix of the sequence.
 */
import { MEMBER_ID_REQUIRED, NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../driver/client/destinations.ts';
import { zeroTopicId } from '../../driver/topics/topics.ts';
import { parseBatches } from '../../wire/batch.ts';
import type { Tree, Value } from '../../wire/tree.ts';

const brokerResource = 4;
const deleteOperation = 1;

interface Member {
  readonly id: string;
  readonly generation: number;
  readonly instance: Value;
  readonly isClassic: boolean;
}

export class KnownIds {
  /** The ids that each topic has had, the newest first. */
  readonly topicIds = new Map<string, string[]>();
  /** The leaders of the topics that exist, by partition. */
  readonly leaders = new Map<string, Map<unknown, number>>();
  readonly members = new Map<string, Member>();
  readonly producers = new Map<string, { readonly id: bigint; readonly epoch: number }>();
  /** The next sequence number, by producer id, epoch, topic and partition. */
  readonly nextSequences = new Map<string, number>();
  /** For each id that the subject has chosen, a text that is the same on all subjects. */
  readonly labels = new Map<unknown, string>();
  /** The hosts, ports, racks and the cluster id in Metadata. */
  readonly addresses = new Set<unknown>();
  /** The names of the settings of brokers that may have been changed. */
  readonly brokerSettings = new Set<string>();
  logDir: Value = '';
  readonly hmacs: Value[] = [];
  session = { id: 0, epoch: 0 };
  readonly prefix: string;

  constructor(prefix: string) {
    this.prefix = prefix;
  }

  /** Notes the ids, members, sequences and addresses in a response, for later requests and comparisons. */
  learn(api: string, request: Tree, response: Tree): void {
    if (api === 'Metadata') for (const topic of asList(response.topics)) this.#learnTopic(topic);
    if (api === 'CreateTopics' && request.validateOnly)
      for (const { topicId } of asList(response.topics))
        if (topicId !== zeroTopicId) this.labels.set(topicId, 'an unused id');
    if (api === 'Metadata') this.#learnAddresses(response);
    if (api === 'Produce') this.#learnSequences(request, response);
    if (api.endsWith('AlterConfigs')) this.#learnBrokerSettings(request, response);
    if (response.errorCode !== NONE && response.errorCode !== MEMBER_ID_REQUIRED) return;
    if (api === 'CreateDelegationToken') this.#learnToken(response);
    if (api === 'JoinGroup' || api === 'ConsumerGroupHeartbeat') this.#learnMember(request, response);
    if (api === 'Fetch' && (request.sessionId !== 0 || request.sessionEpoch === 0))
      this.session = {
        id: Number(response.sessionId),
        epoch: response.sessionId ? Number(request.sessionEpoch) + 1 : 0,
      };
    if (typeof response.producerId === 'bigint' && response.producerId >= 0n) {
      const name = this.nameOf(request.transactionalId ?? '@producer');
      this.producers.set(name, { id: response.producerId, epoch: Number(response.producerEpoch) });
      this.#label(response.producerId, 'id', name);
    }
  }

  /** Converts a real name back into its placeholder, which begins with `@`. */
  nameOf(name: Value | undefined): string {
    return String(name).replace(this.prefix, '@');
  }

  /** Returns the placeholder of the topic in an entry with a name or an id; empty for an unknown id. */
  topicOf({ name, topicId }: Partial<Tree>): string {
    return (
      [...this.topicIds].find(([, ids]) => ids.includes(String(topicId)))?.[0] ?? this.nameOf(name ?? '')
    );
  }

  /** Gives an id a readable label that is the same on every subject. */
  #label(id: unknown, kind: string, name: string): void {
    const end = ` of ${name.slice(1)}`;
    const earlier = [...this.labels.values()].filter((label) => label.endsWith(end));
    if (!this.labels.has(id)) this.labels.set(id, `${kind} ${earlier.length + 1}${end}`);
  }

  /** Notes the hosts, ports, racks and cluster id in a response. */
  #learnAddresses({ brokers, clusterId }: Tree): void {
    for (const { host, port, rack } of asList(brokers))
      for (const value of [host, port, rack, clusterId]) this.addresses.add(value);
  }

  /** Notes the broker settings that a request has set, so that they can be removed later. */
  #learnBrokerSettings({ resources, validateOnly }: Tree, { responses }: Tree): void {
    if (validateOnly) return;
    for (const { resourceType, resourceName, configs } of asList(resources)) {
      const isRefused = asList(responses).some((row) => row.resourceName === resourceName && row.errorCode);
      if (resourceType !== brokerResource || isRefused) continue;
      // Deleting a read-only setting would make the broker refuse the whole removal.
      for (const { name, configOperation } of asList(configs))
        if (configOperation !== deleteOperation) this.brokerSettings.add(String(name));
    }
  }

  /** Notes a new delegation token. */
  #learnToken({ hmac = null, tokenId, principalName }: Tree): void {
    this.hmacs.push(hmac);
    this.#label(tokenId, 'id', '@token');
    this.labels.set(principalName, 'the owner');
  }

  /** Notes the id and the leaders of a topic in Metadata. */
  #learnTopic({ name: fullName, errorCode, topicId = zeroTopicId, partitions }: Tree): void {
    const name = this.nameOf(fullName);
    if (errorCode !== NONE || !name.startsWith('@')) return;
    this.leaders.set(
      name,
      new Map(asList(partitions).map((row) => [row.partitionIndex, Number(row.leaderId)])),
    );
    if (topicId === zeroTopicId || this.labels.has(topicId)) return;
    this.topicIds.set(name, [String(topicId), ...(this.topicIds.get(name) ?? [])]);
    this.#label(topicId, 'id', name);
  }

  /** Notes the member id and generation that a group has given out. */
  #learnMember(request: Tree, { memberId, generationId, memberEpoch }: Tree): void {
    const name = this.nameOf(request.groupId);
    if (memberId && memberId !== request.memberId) this.#label(memberId, 'member', name);
    this.members.set(name, {
      id: String(memberId ?? request.memberId),
      generation: Number(generationId ?? memberEpoch),
      instance: request.groupInstanceId ?? request.instanceId ?? null,
      isClassic: generationId !== undefined,
    });
  }

  /** Notes the next sequence of each producer whose batch was accepted. */
  #learnSequences(request: Tree, response: Tree): void {
    for (const { name, topicId, partitionData } of asList(request.topicData)) {
      const answered = asList(response.responses).find((row) => row.name === name && row.topicId === topicId);
      const topic = this.topicOf({ name, topicId });
      for (const { index, records } of asList(partitionData)) {
        const isStored = asList(answered?.partitionResponses).some(
          (row) => row.index === index && row.errorCode === NONE,
        );
        if (!isStored) continue;
        for (const batch of parseBatches(records as Uint8Array, { tolerant: true }))
          this.nextSequences.set(
            [batch.producerId, batch.producerEpoch, topic, index].join(),
            batch.baseSequence + batch.recordsCount,
          );
      }
    }
  }
}
