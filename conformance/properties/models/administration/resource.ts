/** The settings of a topic, a group, a broker or all brokers, as the accepted requests have left them. */
import { dynamicSettings, type Scope } from './setting-values.ts';

export type Values = ReadonlyMap<string, string | null>;

const resourceTypes: Readonly<Record<Scope, number>> = { topic: 2, broker: 4, group: 32 };

export class Resource {
  readonly scope: Scope;
  readonly name: string;
  /** Its name in messages. */
  readonly label: string;
  /** The values without any change. Only these settings are changed and compared. */
  initial: Values = new Map();
  readonly own = new Map<string, string>();
  /** The settings that the model needs, and never deletes. */
  readonly needed = new Set<string>();
  /** A request without a result may still change these at any time. */
  readonly unknown = new Set<string>();
  readonly #defaults: Resource | undefined;

  constructor(scope: Scope, name: string, label: string, defaults?: Resource) {
    this.scope = scope;
    this.name = name;
    this.label = label;
    this.#defaults = defaults;
  }

  /** The resource type of the config APIs. */
  get type(): number {
    return resourceTypes[this.scope];
  }

  /** The value in effect, if it is known. */
  valueOf(name: string): string | null | undefined {
    if (this.unknown.has(name)) return undefined;
    const above = {
      topic: dynamicSettings.topic.get(name)?.server ?? '',
      group: `group.${name}`,
      broker: name,
    }[this.scope];
    if (!this.own.has(name) && this.#defaults?.unknown.has(above)) return undefined;
    return this.own.get(name) ?? this.#defaults?.own.get(above) ?? this.initial.get(name);
  }

  /** Sets these values on the resource. A null deletes the setting. */
  apply(changes: Values): void {
    for (const [name, value] of changes)
      if (value === null) this.own.delete(name);
      else this.own.set(name, value);
  }
}
