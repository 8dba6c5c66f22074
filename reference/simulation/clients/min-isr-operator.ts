/**
 * An administrator who raises and lowers `min.insync.replicas` at any time: of any topic, and of all brokers.
 *
 * Errors  none: `ReplicaChecks` finds a replica that may be elected without all committed records.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import { MIN_ISR, spellingsOf } from '../log-settings.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const SET = 0;
const DELETE = 1;
/** Little is committed with a minimum of 3, so that value is rarer. `null` removes the setting. */
const VALUES = [1, 1, 1, 2, 2, 3, null];
const MOST_PAUSE_MS = 600;

export class MinIsrOperator extends ScriptedClient {
  protected *run(): Script {
    while (!this.isFinishing) {
      const names = [...this.context.image().topics.keys(), ''].filter(() => this.draw('topic', 2) === 0);
      const resources = names.map((name) => this.#changeOf(name));
      const answer = yield* this.call(this.anyBroker(), 'IncrementalAlterConfigs', 1, { resources });
      if (answer?.responses.some(({ errorCode }) => errorCode === errorCodes.NONE))
        this.context.counts.settingChanges++;
      yield* this.refresh(1 + this.draw('pause', MOST_PAUSE_MS));
    }
  }

  /** Draws a change of a topic or, for the empty name, of the default of all brokers. */
  #changeOf(resourceName: string): Messages['IncrementalAlterConfigsRequest']['resources'][number] {
    const minimum = this.pick('minimum', VALUES);
    const value = minimum ? this.pick('spelling', spellingsOf(minimum))! : null;
    const configs = [{ name: MIN_ISR.ofTopic, configOperation: value === null ? DELETE : SET, value }];
    return { resourceType: resourceName === '' ? BROKER_RESOURCE : TOPIC_RESOURCE, resourceName, configs };
  }
}
