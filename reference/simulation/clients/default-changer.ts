/**
 * An administrator who gives tiered topics other defaults for a moment, for all brokers, for one broker or
 * for one topic. None of the values is a reason to delete a record.
 *
 * Errors  none: `TierChecks` and `DeletionChecks` see what is lost.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import { DELETE, SET } from '../../core/config/change-config.ts';
import type { Draft } from '../../core/protocol/codec.ts';
import type { AlterConfigsResource } from '../../core/protocol/generated/IncrementalAlterConfigsRequest.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

type Setting = readonly [name: string, value: string];

const OF_BROKERS: readonly Setting[] = [
  ['log.cleanup.policy', 'compact'],
  ['log.cleanup.policy', 'compact,delete'],
  ['log.local.retention.ms', '1'],
];
const OF_TOPICS: readonly Setting[] = [
  ['cleanup.policy', 'delete'],
  ['local.retention.ms', '1'],
  ['remote.log.delete.on.disable', 'true'],
];
const LEVELS = ['topic', 'broker', 'all brokers'] as const;
const MOST_KEPT_MS = 1_500;
const MOST_PAUSE_MS = 4_000;
const RETRY_MS = 100;

export class DefaultChanger extends ScriptedClient {
  protected *run(): Script {
    const levels = this.someOf('levels', LEVELS);
    for (;;) {
      yield* this.refresh(1 + this.draw('pause', MOST_PAUSE_MS));
      if (this.isFinishing) return;
      const level = this.pick('level', levels)!;
      const broker = this.anyBroker();
      const topic = this.pick('topic', this.partitions)?.topic ?? 'unknown';
      const resource = {
        resourceType: level === 'topic' ? TOPIC_RESOURCE : BROKER_RESOURCE,
        resourceName: { topic, broker: String(broker), 'all brokers': '' }[level],
      };
      const [name, value] = this.pick('setting', level === 'topic' ? OF_TOPICS : OF_BROKERS)!;
      const change = (configOperation: number): Script =>
        this.#change(broker, { ...resource, configs: [{ name, value, configOperation }] });
      yield* change(SET);
      yield* this.pause(1 + this.draw('time', MOST_KEPT_MS));
      yield* change(DELETE);
    }
  }

  /** Asks until the broker has answered. */
  *#change(broker: number, resource: Draft<AlterConfigsResource>): Script {
    for (;;) {
      const answer = yield* this.call(broker, 'IncrementalAlterConfigs', 1, { resources: [resource] });
      if (answer?.responses[0]?.errorCode === errorCodes.NONE) this.context.counts.settingChanges++;
      if (answer !== undefined) return;
      yield* this.pause(RETRY_MS);
    }
  }
}
