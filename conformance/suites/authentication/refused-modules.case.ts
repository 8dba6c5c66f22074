import { defineCase } from '../../case.ts';
import { refusesToStart } from '../../testkit/admin/log-dirs.ts';
import { plainModule, plainPrefix, requireSaslListener, settingsApis } from './login-settings.ts';

const [jaas, handler] = [
  `${plainPrefix}sasl.jaas.config`,
  `${plainPrefix}sasl.server.callback.handler.class`,
];

const valid = {
  [jaas]: `${plainModule} required user_ann="a";`,
  [handler]: 'org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler',
};

const invalid: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'a semicolon in quotes at the end': { [jaas]: `${plainModule} required user_ann="a" ";"` },
  'an option without an equals sign': { [jaas]: `${plainModule} required user_ann is "a";` },
  'an unknown flag': { [jaas]: `${plainModule} needed user_ann="a";` },
  'an unknown login module': { [jaas]: 'ktck.NoModule required user_ann="a";' },
  'an unknown callback handler': { [handler]: 'ktck.NoHandler' },
};

export default defineCase({
  id: 'authentication/refused-modules',
  why: 'A mistake in the login settings is detected at startup.',
  checks: ['AUN-063'],
  needs: ['sasl', 'config', 'restart'],
  apis: settingsApis,
  destructive: true,

  async run(context) {
    const { cluster, expect, untestable } = context;
    await requireSaslListener(context);
    const [node] = cluster.nodes as [number];
    await cluster.stop(node, 'clean');
    for (const [what, changes] of Object.entries(invalid)) {
      const refused = await refusesToStart(cluster, node, { ...valid, ...changes });
      expect('AUN-063', refused, `the start with ${what} is refused`).equals(true);
      if (!refused) await cluster.stop(node, 'clean');
    }
    if (await refusesToStart(cluster, node, valid)) untestable('the subject also refuses the valid settings');
  },
});
