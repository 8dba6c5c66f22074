/**
 * A short, fixed scenario of the model `administration`, so that a run has these steps whatever its seed is.
 * It only validates a change of a topic setting, lowers a cluster-wide default, commits an offset of the
 * second topic and deletes that topic with an open transaction, and then shrinks and grows the replicas of
 * the first. The model checks that nothing else changes.
 */
import { type CaseDefinition, defineCase } from '../case.ts';
import { administration } from './models/administration/administration.ts';
import { savedCase } from './scenarios/model-case.ts';

/** In both changes, `value` is the index of one of the two values that the model has for the setting. */
const appendTime = [{ name: 'message.timestamp.type', value: 1 }];
const smallBatches = [{ name: 'message.max.bytes', value: 0 }];

export const fixedAdministration: CaseDefinition = defineCase({
  ...savedCase('properties/fixed-administration', administration, [
    { do: 'configure-topic', target: 0, changes: appendTime, manner: 'validated', waits: false },
    { do: 'configure-defaults', target: 0, changes: smallBatches, manner: 'once', waits: false },
    { do: 'commit', topic: 1 },
    // The model creates the topic again after the last step.
    { do: 'delete', topic: 1, leaves: 'open', manner: 'once', waits: false },
    { do: 'reassign', topic: 0, first: 0, sizes: [2], manner: 'once', waits: true },
    { do: 'reassign', topic: 0, first: 0, sizes: [3], manner: 'once', waits: false },
  ]),
  why: 'A validation, a new default, a deletion and a reassignment must each change what they name and nothing else.',
});
