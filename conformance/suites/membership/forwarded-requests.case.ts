import type { CreateTopicsResponse } from '../../../spec/protocol/generated/message-types.ts';
import { defineCase } from '../../case.ts';
import { untilPartitionCount } from '../../testkit/admin/create-partitions.ts';
import type { MetadataTopic } from '../../testkit/cluster/metadata.ts';
import { FakeBroker } from '../../testkit/peers/fake-broker.ts';
import type { RequestOf } from '../../wire/messages.ts';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';

/**
 * The user ANONYMOUS as Kafka's default principal builder writes it: version 0, type, name, without a token.
 */
const anonymous = new Uint8Array([0, 0, 5, ...Buffer.from('User'), 10, ...Buffer.from('ANONYMOUS'), 0, 0]);
const correlationId = 4_711;
const version = 7;

export default defineCase({
  id: 'membership/forwarded-requests',
  why: 'Brokers forward administrative requests, and one invalid request must not interrupt those of other clients.',
  checks: ['REG-014', 'REG-015'],
  nodes: 3,
  minEvidence: { forwarded: 2, refused: 7 },

  async run(context) {
    // A fake broker forwards CreateTopics to the controller in an Envelope. Then it sends invalid Envelopes,
    // each of which gets its error, and the connection must still serve a valid one.
    const { client, expect, evidence, topicName } = context;
    const topic = topicName();
    const broker = await FakeBroker.open(context, 71);
    const created = { name: topic, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] };
    const body = { topics: [created], timeoutMs: 15_000, validateOnly: false };
    const header = { correlationId, clientId: 'a client' };
    const request = encodeRequest('CreateTopics', version, body, header);
    const forward = async (changed: RequestOf<'Envelope'> = {}) =>
      await broker.call('Envelope', {
        requestData: request,
        requestPrincipal: anonymous,
        clientHostAddress: new Uint8Array([127, 0, 0, 1]),
        ...changed,
      });
    const expectForwarded = async (outcome: string): Promise<void> => {
      const { errorCode, responseData } = await forward();
      expect('REG-014', errorCode, 'error code of the Envelope response').isError('NONE').orStop();
      const answer = decodeResponse('CreateTopics', version, responseData!);
      expect('REG-014', answer.header.correlationId, 'correlation id in response_data').equals(correlationId);
      const [result] = (answer.body as CreateTopicsResponse).topics;
      expect('REG-014', result?.errorCode, 'error code in response_data').isError(outcome);
      evidence('forwarded');
    };

    await expectForwarded('NONE');
    const described = await untilPartitionCount(client, topic, 2);
    expect(
      'REG-014',
      (described as MetadataTopic | undefined)?.partitions.length,
      'partitions after the request',
    ).equals(2);

    const invalid: readonly (readonly [what: string, changed: RequestOf<'Envelope'>, error: string])[] = [
      ['no principal', { requestPrincipal: null }, 'PRINCIPAL_DESERIALIZATION_FAILURE'],
      [
        'a principal that is cut short',
        { requestPrincipal: anonymous.subarray(0, 9) },
        'PRINCIPAL_DESERIALIZATION_FAILURE',
      ],
      ['an address of 3 bytes', { clientHostAddress: new Uint8Array(3) }, 'INVALID_REQUEST'],
      [
        'an API that is not forwarded',
        { requestData: encodeRequest('Metadata', 12, { topics: [] }, header) },
        'INVALID_REQUEST',
      ],
      ['a header that is cut short', { requestData: request.subarray(0, 9) }, 'UNSUPPORTED_VERSION'],
      ['a body that is cut short', { requestData: request.subarray(0, -9) }, 'UNSUPPORTED_VERSION'],
      [
        'an unknown version',
        { requestData: encodeRequest('CreateTopics', version, body, { ...header, apiVersion: 99 }) },
        'UNSUPPORTED_VERSION',
      ],
    ];
    await context.eachExample(invalid, async ([what, changed, error]) => {
      const { errorCode } = await forward(changed);
      expect('REG-015', errorCode, `error code for ${what}`).isError(error);
      evidence('refused');
    });
    await expectForwarded('TOPIC_ALREADY_EXISTS');
  },
});
