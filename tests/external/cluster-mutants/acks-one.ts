/**
 * A plug-in for the example cluster that turns acks=−1 into acks=1, so that records are acknowledged before
 * they are replicated.
 */
import { join } from 'node:path';
import { adapterOfFile } from '../../../cli/subjects/file-adapter.ts';
import { defineAdapter } from '../../../conformance/driver/subject/plug-in.ts';
import { limitationNamed } from '../../../conformance/mutants/messages/catalogue.ts';
import { withChangedMessages } from '../../../conformance/mutants/messages/changed-messages.ts';

const address = `file:${join(import.meta.dirname, '../../../examples/cluster/ktck.subject.yaml')}`;

export default defineAdapter({
  scheme: 'acks-one',
  open: async (_, options) => {
    const subject = await adapterOfFile(address).open(address, options);
    return withChangedMessages(subject, [limitationNamed('fault:acks-early')!]);
  },
});
