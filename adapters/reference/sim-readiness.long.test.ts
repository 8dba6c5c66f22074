/** A simulated cluster is handed to the cases only when its brokers know each other. */
import { expect, test } from 'vitest';
import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { referenceAdapter } from './reference-adapter.ts';

test.each([
  ['builtin:reference', newestRelease],
  ['builtin:reference?mode=zk', '3.9.2'],
])('each broker of %s lists all brokers after the start', async (address, release) => {
  for (let seed = 1; seed <= 20; seed++) {
    const subject = await referenceAdapter.open(address, {
      seed,
      release,
      allowRemote: [],
      workDirectory: '',
    });
    const session = await startCluster(subject, { config: {}, brokers: 3, release });
    const client = new KafkaClient(session, new Transcript());
    for (const { id } of session.nodes) {
      const { brokers } = await (await client.connect(id)).call('Metadata', 1, { topics: [] });
      expect(brokers, `seed ${seed}, broker ${id}`).toHaveLength(3);
    }
    await subject.stop();
  }
});
