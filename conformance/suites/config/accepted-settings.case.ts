import { defineCase } from '../../case.ts';
import { ignoredSettingsText, treatmentOfSettings } from '../../testkit/admin/ignored-settings.ts';

export default defineCase({
  id: 'config/accepted-settings',
  why: 'An unfinished broker often reads the settings in CreateTopics, and does nothing with them.',
  checks: ['CFG-054'],
  apis: { CreateTopics: 0 },

  async run(context) {
    // Create a topic with settings, write one batch, and see what became of the settings. The broker may
    // apply or refuse them, but must not accept and ignore them.
    const { expect, untestable } = context;
    const treatment = await treatmentOfSettings(context);
    if (treatment === 'unknown')
      untestable('the subject does not create the topic, or does not return its batch');
    expect('CFG-054', treatment, 'topic settings', { message: ignoredSettingsText }).oneOf([
      'applied',
      'refused',
    ]);
  },
});
