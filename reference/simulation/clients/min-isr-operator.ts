/**
 * An administrator who sets `min.insync.replicas=1` for a short-lived topic that has too few in-sync replicas, so that writes go on.
 *
 * Shape   the value is never raised: a leader that has not heard of the higher value yet commits records that the controller believes to be
 *         on its eligible leaders, in Apache Kafka too.
 * Errors  none: `ReplicaChecks` finds a replica that may be elected without these records.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import { MIN_ISR, spellingsOf } from '../log-settings.ts';
import { LASTING_TOPIC } from './client.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const SET = 0;
const MIN_ISR_AT_FIRST = 2;
const MOST_PAUSE_MS = 500;

export class MinIsrOperator extends ScriptedClient {
  protected *run(): Script {
    const lowered = new Set<string>();
    while (!this.isFinishing) {
      const found = this.partitions.find(
        ({ topic, topicId, isr }) =>
          topic !== LASTING_TOPIC && !lowered.has(topicId) && isr.length < MIN_ISR_AT_FIRST,
      );
      if (found !== undefined && (yield* this.#lower(found.topic))) lowered.add(found.topicId);
      yield* this.refresh(1 + this.draw('pause', MOST_PAUSE_MS));
    }
  }

  *#lower(resourceName: string): Script<boolean> {
    const value = this.pick('spelling', spellingsOf(1))!;
    const configs = [{ name: MIN_ISR.ofTopic, configOperation: SET, value }];
    const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configs }];
    const answer = yield* this.call(this.anyBroker(), 'IncrementalAlterConfigs', 1, { resources });
    const isDone = answer?.responses[0]?.errorCode === errorCodes.NONE;
    if (isDone) this.context.counts.settingChanges++;
    return isDone;
  }
}
