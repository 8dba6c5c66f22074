/** The APIs that read or write partitions. A new API is a file beside this one and a line here. */

import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { onCluster, onEach } from '../../security/authorization/access-rule.ts';
import { alterReplicaLogDirsHandler } from './alter-replica-log-dirs.ts';
import { deleteRecordsHandler } from './delete-records.ts';
import { describeLogDirsHandler } from './describe-log-dirs.ts';
import { describeProducersHandler } from './describe-producers.ts';
import { fetchHandler } from './fetch.ts';
import { listOffsetsHandler } from './list-offsets.ts';
import { offsetForLeaderEpochHandler } from './offset-for-leader-epoch.ts';
import type { PartitionContext } from './partition-context.ts';
import { firstServedProduce, produceHandler } from './produce.ts';
import { writeTxnMarkersHandler } from './write-txn-markers.ts';

export const partitionApis = (context: PartitionContext): readonly ApiDefinition[] => [
  defineApi('Produce', onEach('Write', 'resource'), produceHandler(context), {
    firstServed: firstServedProduce(context),
  }),
  defineApi('Fetch', onEach('Read', 'Topic'), fetchHandler(context)),
  defineApi('ListOffsets', onEach('Describe', 'Topic'), listOffsetsHandler(context)),
  defineApi('DeleteRecords', onEach('Delete', 'Topic'), deleteRecordsHandler(context)),
  defineApi('OffsetForLeaderEpoch', onEach('Describe', 'Topic'), offsetForLeaderEpochHandler(context)),
  defineApi('WriteTxnMarkers', onCluster('ClusterAction', 'Alter'), writeTxnMarkersHandler(context)),
  defineApi('DescribeProducers', onEach('Read', 'Topic'), describeProducersHandler(context)),
  defineApi('DescribeLogDirs', onCluster('Describe'), describeLogDirsHandler(context)),
  defineApi('AlterReplicaLogDirs', onCluster('Alter'), alterReplicaLogDirsHandler(context)),
];
