import { defineCase } from '../../case.ts';

const perSecond = 4;
const connections = 16;

export default defineCase({
  id: 'quotas/connection-rate',
  why: 'Clients that connect all at once must be served one after the other.',
  checks: ['QTA-022'],
  needs: ['config'],
  config: { 'max.connection.creation.rate': String(perSecond), 'quota.window.num': '2' },

  async run(context) {
    // Open 16 connections in a row at a limit of four a second. All are served, but not faster than that.
    const { client, expect } = context;
    const began = await client.now();
    for (let count = 1; count <= connections; count++) {
      const connection = await client.connect();
      expect('QTA-022', await connection.tryRequest('ApiVersions', 0, {}), `connection ${count}`)
        .isAnswer()
        .orStop();
      await connection.close();
    }
    const tookMs = (await client.now()).monotonicMs - began.monotonicMs;
    // Both windows may be empty at first, and the last connection begins another one.
    const leastMs = (connections / perSecond - 3) * 1_000;
    expect('QTA-022', tookMs, `milliseconds for ${connections} connections`, 'duration').atLeast(leastMs);
  },
});
