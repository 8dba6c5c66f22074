import { defineCase } from '../../case.ts';
import { joinFrame, type RawReply, validPayload } from '../../testkit/cluster/raw-requests.ts';

export default defineCase({
  id: 'protocol/joined-frames',
  why: 'One read can return several requests, the last one incomplete.',
  checks: ['WIRE-001', 'WIRE-005'],
  minEvidence: { answers: 4 },

  async run({ client, expect, evidence }) {
    const frames = [1, 2, 3, 4].map((correlationId) => {
      const payload = validPayload('ApiVersions', 0, { correlationId });
      return joinFrame([0, 0, 0, payload.length], payload);
    });
    const joined = joinFrame(...frames);
    const connection = await client.connect();
    await connection.sendBytes(joined.subarray(0, joined.length - 5));
    const replies: RawReply[] = [];
    for (let i = 0; i < 3; i++) replies.push(await connection.receiveFrame());
    await connection.sendBytes(joined.subarray(joined.length - 5));
    replies.push(await connection.receiveFrame());

    for (const reply of replies) expect('WIRE-001.1', reply, 'answer').isAnswer();
    const order = replies.map((reply) => (reply.kind === 'frame' ? reply.frame[3] : undefined));
    expect('WIRE-005', order, 'correlation ids of the responses').equals([1, 2, 3, 4]);
    evidence('answers', replies.filter((reply) => reply.kind === 'frame').length);
  },
});
