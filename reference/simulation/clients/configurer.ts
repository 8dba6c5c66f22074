/**
 * An administrator who sets and removes settings of topics, of single brokers and of all brokers, in every
 * spelling that Kafka accepts.
 *
 * Errors  none: `SettingChecks` compares what is stored with what the brokers use.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../cluster/metadata/records.ts';
import { logSettings, spellingsOf } from '../log-settings.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const LEVELS = ['topic', 'broker', 'all brokers'] as const;
const SET = 0;
const DELETE = 1;
const MOST_PAUSE_MS = 1_500;
/** None of them allows an unclean election. */
const SPELLINGS_OF_FALSE = ['false', 'FALSE', ' False '];

export class Configurer extends ScriptedClient {
  protected *run(): Script {
    const levels = this.someOf('levels', LEVELS);
    while (!this.isFinishing) {
      if ((yield* this.#change(this.pick('level', levels)!)) === errorCodes.NONE)
        this.context.counts.settingChanges++;
      yield* this.refresh(1 + this.draw('pause', MOST_PAUSE_MS));
    }
  }

  *#change(level: (typeof LEVELS)[number]): Script<number | undefined> {
    const broker = this.anyBroker();
    const isTopic = level === 'topic';
    const resourceType = isTopic ? TOPIC_RESOURCE : BROKER_RESOURCE;
    const topic = this.pick('topic', this.partitions)?.topic ?? 'unknown';
    const resourceName = { topic, broker: String(broker), 'all brokers': '' }[level];
    const { name, value } = this.#drawSetting(isTopic);
    // AlterConfigs removes all other settings, and those of topics and of all brokers include
    // min.insync.replicas.
    if (level === 'broker' && this.draw('replace', 4) === 0) {
      const resources = [{ resourceType, resourceName, configs: [{ name, value }] }];
      return (yield* this.call(broker, 'AlterConfigs', 2, { resources }))?.responses[0]?.errorCode;
    }
    const configOperation = this.draw('operation', 3) === 0 ? DELETE : SET;
    const resources = [{ resourceType, resourceName, configs: [{ name, configOperation, value }] }];
    return (yield* this.call(broker, 'IncrementalAlterConfigs', 1, { resources }))?.responses[0]?.errorCode;
  }

  #drawSetting(isTopic: boolean): { readonly name: string; readonly value: string } {
    const setting = logSettings[this.draw('setting', logSettings.length + 1)];
    if (setting === undefined)
      return { name: 'unclean.leader.election.enable', value: this.pick('spelling', SPELLINGS_OF_FALSE)! };
    const { ofTopic, ofBroker, least } = setting;
    const value = this.pick('spelling', spellingsOf(least + this.draw('value', least)))!;
    return { name: isTopic ? ofTopic : ofBroker, value };
  }
}
