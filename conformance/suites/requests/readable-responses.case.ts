import { defineCase } from '../../case.ts';
import { metadataRequest } from '../../testkit/cluster/metadata.ts';

export default defineCase({
  id: 'requests/readable-responses',
  why: 'Each broker answers the requests with which every client begins. The other cases rely on this for their own requests.',
  checks: ['PIPE-011'],
  apis: { Metadata: 0 },

  async run({ client, cluster, expect, eachExample }) {
    const version = client.version('Metadata', 12);
    await eachExample(cluster.nodes, async (node) => {
      const connection = await client.connect(node);
      await connection.send('ApiVersions', 0, {});
      expect('PIPE-011', await connection.receive(), 'the reply to ApiVersions')
        .isAnswer()
        .orStop();
      await connection.send('Metadata', version, metadataRequest(version, []));
      expect('PIPE-011', await connection.receive(), 'the reply to Metadata').isAnswer();
    });
  },
});
