/**
 * CreateTopics: decided by the controller.
 *
 * Shape   translation both ways; the controller decides.
 * Units   the timeout is milliseconds.
 * Errors  per topic, the controller's.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/KafkaApis.scala#handleCreateTopicsRequest, KIP-590
 */
import type { CreatedTopic } from '../../cluster/metadata/admin.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import type { AdministrativeContext } from './broker-context.ts';

type Answer = Draft<Messages['CreateTopicsResponse']>;

/** @requirement TOP-020 TOP-021 */
export function createTopicsHandler({ controller }: AdministrativeContext): ApiHandler<'CreateTopics'> {
  return ({ body }, respond) => {
    const { topics, validateOnly, timeoutMs } = body;
    controller.createTopics({ topics, validateOnly, timeoutMs }, (created) =>
      respond.answer({ topics: created.map(topicAnswer) }),
    );
  };
}

/** TOP-020: fields that a version does not have are dropped by its codec. */
function topicAnswer(topic: CreatedTopic): NonNullable<Answer['topics']>[number] {
  return {
    name: topic.name,
    topicId: topic.topicId,
    errorCode: topic.errorCode,
    errorMessage: topic.errorMessage,
    numPartitions: topic.numPartitions,
    replicationFactor: topic.replicationFactor,
    configs: topic.configs,
  };
}
