/** The APIs of group and transaction coordinators. A new API is a file beside this one and a line here. */

import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { allOf, onEach, onGroup, onTransactionalId } from '../../security/authorization/access-rule.ts';
import { TO_ADD_PARTITIONS, TO_GET_PRODUCER_ID, TO_SUBSCRIBE } from './access-rules.ts';
import { addOffsetsToTxnHandler } from './add-offsets-to-txn.ts';
import { addPartitionsToTxnHandler } from './add-partitions-to-txn.ts';
import { consumerGroupDescribeHandler } from './consumer-group-describe.ts';
import { consumerGroupHeartbeatHandler } from './consumer-group-heartbeat.ts';
import type { CoordinatorContext } from './coordinator-context.ts';
import { deleteGroupsHandler } from './delete-groups.ts';
import { describeGroupsHandler } from './describe-groups.ts';
import { describeTransactionsHandler } from './describe-transactions.ts';
import { endTxnHandler } from './end-txn.ts';
import { findCoordinatorHandler } from './find-coordinator.ts';
import { heartbeatHandler } from './heartbeat.ts';
import { initProducerIdHandler } from './init-producer-id.ts';
import { joinGroupHandler } from './join-group.ts';
import { leaveGroupHandler } from './leave-group.ts';
import { listGroupsHandler } from './list-groups.ts';
import { listTransactionsHandler } from './list-transactions.ts';
import { offsetCommitHandler } from './offset-commit.ts';
import { offsetDeleteHandler } from './offset-delete.ts';
import { offsetFetchHandler } from './offset-fetch.ts';
import { syncGroupHandler } from './sync-group.ts';
import { txnOffsetCommitHandler } from './txn-offset-commit.ts';

export const coordinatorApis = (context: CoordinatorContext): readonly ApiDefinition[] => [
  defineApi('FindCoordinator', onEach('Describe', 'resource'), findCoordinatorHandler(context)),
  defineApi('InitProducerId', TO_GET_PRODUCER_ID, initProducerIdHandler(context)),
  defineApi('OffsetCommit', allOf(onGroup('Read'), onEach('Read', 'Topic')), offsetCommitHandler(context)),
  defineApi(
    'OffsetFetch',
    allOf(onEach('Describe', 'Group'), onEach('Describe', 'Topic')),
    offsetFetchHandler(context),
  ),
  defineApi('OffsetDelete', allOf(onGroup('Delete'), onEach('Read', 'Topic')), offsetDeleteHandler(context)),
  defineApi('JoinGroup', onGroup('Read'), joinGroupHandler(context)),
  defineApi('SyncGroup', onGroup('Read'), syncGroupHandler(context)),
  defineApi('Heartbeat', onGroup('Read'), heartbeatHandler(context)),
  defineApi('LeaveGroup', onGroup('Read'), leaveGroupHandler(context)),
  defineApi('ListGroups', onEach('Describe', 'Group'), listGroupsHandler(context)),
  defineApi('DescribeGroups', onEach('Describe', 'Group'), describeGroupsHandler(context)),
  defineApi('DeleteGroups', onEach('Delete', 'Group'), deleteGroupsHandler(context)),
  defineApi(
    'ConsumerGroupHeartbeat',
    allOf(onGroup('Read'), TO_SUBSCRIBE),
    consumerGroupHeartbeatHandler(context),
  ),
  defineApi(
    'ConsumerGroupDescribe',
    allOf(onEach('Describe', 'Group'), onEach('Describe', 'Topic')),
    consumerGroupDescribeHandler(context),
  ),
  defineApi('AddPartitionsToTxn', TO_ADD_PARTITIONS, addPartitionsToTxnHandler(context)),
  defineApi(
    'AddOffsetsToTxn',
    allOf(onTransactionalId('Write'), onGroup('Read')),
    addOffsetsToTxnHandler(context),
  ),
  defineApi(
    'TxnOffsetCommit',
    allOf(onTransactionalId('Write'), onGroup('Read'), onEach('Read', 'Topic')),
    txnOffsetCommitHandler(context),
  ),
  defineApi('EndTxn', onTransactionalId('Write'), endTxnHandler(context)),
  defineApi(
    'DescribeTransactions',
    onEach('Describe', 'TransactionalId'),
    describeTransactionsHandler(context),
  ),
  defineApi('ListTransactions', onEach('Describe', 'TransactionalId'), listTransactionsHandler(context)),
];
