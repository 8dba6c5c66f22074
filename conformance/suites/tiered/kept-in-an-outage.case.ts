import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { produceBody, readProduce } from '../../driver/client/data-requests.ts';
import { expectRows } from '../../testkit/tiered/rows.ts';
import { outageMs, tierBoundaryOf } from '../../testkit/tiered/tier.ts';
import { TieredTopic } from '../../testkit/tiered/tiered-topic.ts';

export default defineCase({
  id: 'tiered/kept-in-an-outage',
  why: 'Local retention must not delete a record whose copy has failed.',
  checks: ['TIR-008'],
  since: '3.9',
  needs: ['remote', 'objects'],
  destructive: true,

  async run(context) {
    // Make the remote tier unavailable, and write more segments, which local retention would delete once they
    // are copied. When the tier is back, every acknowledged record must be there.
    const { client, cluster, untestable } = context;
    if (tierBoundaryOf(context) === 'none')
      untestable('the subject keeps no records outside its remote tier');
    const topic = await TieredTopic.create(context);
    await topic.write(8);
    await topic.untilRemote(5n);

    await cluster.remote.setDown(true);
    const version = client.version('Produce', 12);
    // A broker need not take records during the outage, and may store one that it has not acknowledged.
    while (topic.written().length < 23) {
      const records = topic.nextBatch();
      const body = produceBody(version, { topic: topic.name, id: '', partition: 0, records });
      const reply = await client.tryRequest('Produce', version, body);
      const stored = reply.kind === 'answer' ? readProduce(reply.body) : undefined;
      if (stored?.errorCode !== NONE) break;
      topic.noteStored(records, stored.baseOffset);
    }
    await client.sleep(cluster.waits.tieringMs ?? outageMs);

    await cluster.remote.setDown(false);
    const acknowledged = topic.written();
    const found = (await topic.read()).slice(0, acknowledged.length);
    expectRows(context, 'TIR-008', 'the records after the outage', found, acknowledged);
  },
});
