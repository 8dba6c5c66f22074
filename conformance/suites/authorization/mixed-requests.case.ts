import { NONE, TOPIC_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { promised } from '../../driver/waits.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { Acls, aclApis, allow, metadataErrorOf, valuesAt } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/mixed-requests',
  why: 'One forbidden topic must neither block the others of a request nor pass with them.',
  checks: ['ACL-009'],
  needs: ['acls'],
  apis: { ...aclApis, DeleteTopics: 0 },

  async run(context) {
    const { client, cluster, security, expect, topicName } = context;
    const [open, closed] = [topicName('open'), topicName('closed')];
    const replicas = [cluster.nodes[0]!];
    for (const topic of [open, closed]) await client.createTopic(topic, { replicas });
    const ann = await security.user();
    const acls = new Acls(context);

    await acls.set(allow(ann, 'All', 'Topic', open));
    const user = security.as(ann);
    await client.waitFor(
      promised('ACL-008', 'the Allow to take effect'),
      () => metadataErrorOf(user, open),
      (errorCode) => errorCode === NONE,
    );
    const both = [closed, open];
    const codesOf = (response: Tree, list: string, path: string) =>
      both.map(
        (name) =>
          valuesAt(asList(response[list]).find((row) => (row.name ?? row.topic) === name) ?? {}, path)[0],
      );
    const bytes = batch(records(1, await wallClock(client)));

    const topicData = both.map((name) => ({ name, partitionData: [{ index: 0, records: bytes }] }));
    const produced = await user.call('Produce', client.version('Produce', 11), {
      acks: -1,
      timeoutMs: 30_000,
      topicData,
    });
    expect(
      'ACL-009.1',
      codesOf(produced, 'responses', 'partitionResponses.errorCode'),
      'error codes of Produce',
      'error',
    ).equals([TOPIC_AUTHORIZATION_FAILED, NONE]);
    expect(
      'ACL-009.2',
      [await readEndOffset(client, closed), await readEndOffset(client, open)],
      'end offsets',
    ).equals([0n, 1n]);

    await client.store(closed, 0, bytes);
    const partitions = [{ partition: 0, fetchOffset: 0n, partitionMaxBytes: 10_000 }];
    const fetched = await user.call('Fetch', client.version('Fetch', 12), {
      maxWaitMs: 0,
      topics: both.map((topic) => ({ topic, partitions })),
    });
    expect(
      'ACL-009.1',
      codesOf(fetched, 'responses', 'partitions.errorCode'),
      'error codes of Fetch',
      'error',
    ).equals([TOPIC_AUTHORIZATION_FAILED, NONE]);
    const hasRecords = codesOf(fetched, 'responses', 'partitions.records').map(
      (value) => value instanceof Uint8Array && value.length > 0,
    );
    expect('ACL-009.2', hasRecords, 'Fetch has records').equals([false, true]);

    const version = client.version('Metadata', 9);
    const described = await user.call('Metadata', version, metadataRequest(version, both));
    expect('ACL-009.1', codesOf(described, 'topics', 'errorCode'), 'error codes of Metadata', 'error').equals(
      [TOPIC_AUTHORIZATION_FAILED, NONE],
    );

    const deleted = await user.call('DeleteTopics', client.version('DeleteTopics', 5), {
      topicNames: both,
      timeoutMs: 30_000,
    });
    expect(
      'ACL-009.1',
      codesOf(deleted, 'responses', 'errorCode'),
      'error codes of DeleteTopics',
      'error',
    ).equals([TOPIC_AUTHORIZATION_FAILED, NONE]);
  },
});
