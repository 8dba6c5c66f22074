/**
 * Translates Kafka's broker configurations into those of a subject, by `config` and `control` of its subject
 * file.
 */
import type { Config, LaunchOptions } from './launch-options.ts';

type Naming = Pick<LaunchOptions, 'control' | 'configNames'>;

/** Whether the subject takes any configuration. */
export const takesConfig = ({ control, configNames = {} }: Naming): boolean =>
  control.includes('config') || Object.values(configNames).some((own) => typeof own === 'string');

/** Says why the subject cannot be given this setting, if it cannot. */
export function whyNoSetting({ control, configNames = {} }: Naming, name: string): string | undefined {
  const own = configNames[name];
  if (typeof own === 'object')
    return `the subject has no ${name}: ${own.unsupported}${own.issue ? ` (${own.issue})` : ''}`;
  if (own !== undefined || control.includes('config')) return undefined;
  return `the subject file does not name ${name} under "config"`;
}

/**
 * Translates a configuration into the subject's own names. A subject that has `config` under `control` gets
 * Kafka's names too.
 */
export function ownConfig({ control, configNames = {} }: Naming, config: Config): Config {
  const renamed = Object.entries(config).flatMap(([name, value]) => {
    const own = configNames[name];
    return typeof own === 'string' ? [[own, value]] : [];
  });
  return { ...(control.includes('config') ? config : {}), ...Object.fromEntries(renamed) };
}
