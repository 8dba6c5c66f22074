import {
  COORDINATOR_NOT_AVAILABLE,
  INVALID_REQUEST,
  NONE,
} from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { thresholds } from '../../driver/thresholds.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'controller/coordinators',
  why: 'Clients connect to the returned coordinator, so it has to be an existing broker.',
  checks: ['TOP-026', 'TOP-027', 'WIRE-021'],
  axes: { version: { api: 'FindCoordinator' }, keyType: [0, 1, 9, -1] },
  minEvidence: { answers: 1 },

  async run({ client, expect, evidence, axis, topicName }) {
    // Send FindCoordinator for groups (key type 0), transactions (1) and two undefined key types. A success
    // names a broker of Metadata, an error names none, and an undefined type gets INVALID_REQUEST.
    const version = Number(axis.version);
    const keyType = Number(axis.keyType);
    const keys = version >= 4 ? [topicName('g1'), topicName('g2')] : [topicName('g1')];
    const metadata = await client.call('Metadata', client.version('Metadata', 8), { topics: [] });
    const brokers = metadata.brokers.map(({ nodeId, host, port }) => [nodeId, host, port]);
    const asked = version >= 4 ? { coordinatorKeys: keys } : { key: keys[0]! };
    // Version 0 supports only groups, so it is tested once, whatever the axis value.
    const body = version === 0 ? asked : { ...asked, keyType };
    const find = async (): Promise<readonly Tree[]> => {
      const answer = await client.call('FindCoordinator', version, body);
      const found: readonly Tree[] = version >= 4 ? answer.coordinators! : [answer];
      // Before version 4 a response does not repeat its key.
      expect('TOP-026.1', found.map((row) => row.key ?? keys[0]).sort(), 'keys in the response').equals(keys);
      return found;
    };
    const isReady = (found: readonly Tree[]): boolean =>
      found.every(({ errorCode }) => errorCode !== COORDINATOR_NOT_AVAILABLE);
    const isValid = version === 0 || keyType === 0 || keyType === 1;
    const rows = [...(await (isValid ? find() : invalidRequest('TOP-027', 'FindCoordinator', find())))];
    // The first request may only begin to create the coordinators, and names none that could be checked.
    if (keyType === 0 && !isReady(rows))
      rows.push(...(await client.within(thresholds.settleMs, find, isReady)));
    for (const { errorCode, nodeId, host, port } of rows) {
      const place = [nodeId, host, port];
      if (errorCode === NONE) expect('TOP-026.1', place, 'coordinator', 'cluster-state').oneOf(brokers);
      const isNamed = errorCode !== NONE && (nodeId !== -1 || host !== '' || port !== -1);
      expect('WIRE-021', isNamed ? place : null, `coordinator returned with error ${errorCode}`).equals(null);
      if (isValid) {
        const permitted = ['NONE', 'COORDINATOR_NOT_AVAILABLE'];
        expect('TOP-026.2', errorCode, 'error code').isOneOfErrors(permitted, 'AMB-TOP-2');
        expect('TOP-027', errorCode, 'error code of a valid key type', 'error').notEquals(INVALID_REQUEST);
      } else expect('TOP-027', errorCode, `error code of key type ${keyType}`).isError('INVALID_REQUEST');
      evidence('answers');
    }
  },
});
