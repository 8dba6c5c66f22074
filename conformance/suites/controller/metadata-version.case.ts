import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';

const name = 'metadata.version';
const levelOfRelease39 = 21;

export default defineCase({
  id: 'controller/metadata-version',
  why: 'The level decides which records the metadata log may contain, and brokers of the release must read them.',
  checks: ['TOP-041'],
  apis: { ApiVersions: 3 },
  since: '3.9',
  until: '4.0',
  // The metadata version of a cluster that ktck did not start can have any supported level.
  needs: ['config'],

  async run({ client, expect }) {
    const body = { clientSoftwareName: 'ktck', clientSoftwareVersion: '1' };
    const answer = await client.call('ApiVersions', client.version('ApiVersions', 4), body);
    const levelIn = (features: unknown, field: string): unknown =>
      ((features ?? []) as readonly Tree[]).find((row) => row.name === name)?.[field];
    const supported = levelIn(answer.supportedFeatures, 'maxVersion');
    const finalized = levelIn(answer.finalizedFeatures, 'maxVersionLevel');
    expect('TOP-041', { supported, finalized }, 'supported and finalized level').equals({
      supported: levelOfRelease39,
      finalized: levelOfRelease39,
    });
  },
});
