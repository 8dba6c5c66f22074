/**
 * The administrative requests of clients in ZooKeeper mode: most become znodes, from which the controller and
 * the brokers then act.
 *
 *     const administrator = new ZkAdministrator({ controller, zookeeper, image, config, configs, random });
 *     const apis = administrativeApis({ controller: administrator, config });
 *
 * Shape   an actor beside the controller of the same broker. Any broker writes settings; topics, elections
 *         and reassignments are for the controller.
 * Errors  NOT_CONTROLLER at other brokers, UNKNOWN_SERVER_ERROR if the session with ZooKeeper expires
 *         meanwhile.
 * Source  kafka@3.9:core/src/main/scala/kafka/server/ZkAdminManager.scala
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Actor, Now } from '../../core/base/actor.ts';
import { type MonotonicMs, ZERO_UUID } from '../../core/base/ids.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Random } from '../../core/ports/random.ts';
import { apiError } from '../../core/protocol/api-error.ts';
import type { ZooKeeper } from '../../zookeeper/api/zookeeper.ts';
import type { TopicConfigs, TopicDefaults } from '../controller/topic-configs.ts';
import type {
  AlterConfigsCommand,
  AlteredResource,
  ControllerChannel,
  CreatedTopic,
  CreatePartitionsCommand,
  CreatePartitionsResult,
  CreateTopicsCommand,
  DeletedTopic,
  DeleteTopicsCommand,
  ElectLeadersAnswer,
  ElectLeadersRequest,
  ListReassignmentsAnswer,
  ListReassignmentsRequest,
  ProducerIdBlock,
  ReassignAnswer,
  ReassignRequest,
} from '../metadata/admin.ts';
import type { MetadataImage } from '../metadata/image.ts';
import { alterSettings } from './alter-settings.ts';
import { electLeadersCommand, listReassignmentsCommand, reassignCommand } from './partition-commands.ts';
import { allocateOwnProducerIds } from './producer-ids.ts';
import { StepRunner, type Steps } from './steps.ts';
import {
  createPartitionsCommand,
  createTopicsCommand,
  deleteTopicsCommand,
  type TopicCommandContext,
} from './topic-commands.ts';
import type { ZkController } from './zk-controller.ts';

export interface ZkAdministratorOptions {
  readonly controller: ZkController;
  readonly zookeeper: ZooKeeper;
  /** What this broker knows of the cluster from the controller. */
  readonly image: () => MetadataImage;
  readonly config: () => BrokerConfig;
  readonly configs: TopicConfigs;
  readonly random: Random;
  /** The disk of this node ignores letter case in file names. */
  readonly ignoresLetterCase?: boolean | undefined;
}

/** The session has expired before ZooKeeper responded. */
const LOST = apiError(errorCodes.UNKNOWN_SERVER_ERROR, 'The session with ZooKeeper has expired.');

export class ZkAdministrator implements Actor, ControllerChannel {
  readonly name = 'zk-administrator';
  readonly #context: TopicCommandContext;
  readonly #runner: StepRunner;

  constructor({ config, zookeeper, ...context }: ZkAdministratorOptions) {
    const defaults = (): TopicDefaults => {
      const { numPartitions, defaultReplicationFactor } = config();
      return { numPartitions, replicationFactor: defaultReplicationFactor };
    };
    this.#context = { ...context, defaults };
    this.#runner = new StepRunner(zookeeper);
  }

  createTopics(command: CreateTopicsCommand, reply: (created: readonly CreatedTopic[]) => void): void {
    const lost = { ...LOST, topicId: ZERO_UUID, numPartitions: -1, replicationFactor: -1, configs: [] };
    this.run(createTopicsCommand(this.#context, command), reply, () =>
      command.topics.map(({ name }) => ({ name, ...lost })),
    );
  }

  createPartitions(
    command: CreatePartitionsCommand,
    reply: (results: readonly CreatePartitionsResult[]) => void,
  ): void {
    this.run(createPartitionsCommand(this.#context, command), reply, () =>
      command.topics.map(({ name }) => ({ name, ...LOST })),
    );
  }

  deleteTopics(command: DeleteTopicsCommand, reply: (deleted: readonly DeletedTopic[]) => void): void {
    this.run(deleteTopicsCommand(this.#context, command), reply, () =>
      command.topics.map(({ name = null, topicId = ZERO_UUID }) => ({ name, topicId, ...LOST })),
    );
  }

  alterConfigs(
    { resources, validateOnly }: AlterConfigsCommand,
    reply: (altered: readonly AlteredResource[]) => void,
  ): void {
    const { configs } = this.#context;
    const steps = function* (): Steps<readonly AlteredResource[]> {
      const results: AlteredResource[] = [];
      for (const resource of resources) results.push(yield* alterSettings(configs, resource, validateOnly));
      return results;
    };
    this.run(steps(), reply, () => resources.map(() => LOST));
  }

  electLeaders(request: ElectLeadersRequest, reply: (answer: ElectLeadersAnswer) => void): void {
    this.run(electLeadersCommand(this.#context, request), reply, () => LOST);
  }

  alterReassignments(request: ReassignRequest, reply: (answer: ReassignAnswer) => void): void {
    this.run(reassignCommand(this.#context, request), reply, () => LOST);
  }

  listReassignments(
    request: ListReassignmentsRequest,
    reply: (answer: ListReassignmentsAnswer) => void,
  ): void {
    this.run(listReassignmentsCommand(this.#context, request), reply, () => LOST);
  }

  /**
   * Reserves a block of producer ids if this broker is the controller, and replies with `undefined`
   * otherwise. Other brokers send AllocateProducerIds.
   */
  allocateProducerIds(reply: (block: ProducerIdBlock | undefined) => void): void {
    this.#context.controller.submit(allocateOwnProducerIds, undefined, reply);
  }

  hasMail(): boolean {
    return this.#runner.hasMail();
  }

  nextDeadline(): MonotonicMs | undefined {
    return this.#runner.nextDeadline();
  }

  turn(now: Now): void {
    this.#runner.turn(now);
  }

  /** Runs steps that read or write znodes. `lost` gives the answer if the session expires meanwhile. */
  run<Answer>(steps: Steps<Answer>, reply: (answer: Answer) => void, lost: () => Answer): void {
    this.#runner.run(
      steps,
      (answer) => reply(answer),
      () => reply(lost()),
    );
  }
}
