/** All models for libraries. Their names differ from those of the models for brokers. */
import { abortedTransactions } from './aborted-transactions.ts';
import { cleaner } from './cleaner.ts';
import { cluster, clusterWithEligibleLeaders } from './cluster/cluster.ts';
import { indexes } from './indexes.ts';
import { leaderAndIsr } from './leader-and-isr.ts';
import type { LibraryModel } from './library-model.ts';
import { log } from './log.ts';
import { quorum } from './quorum.ts';
import { retention } from './retention.ts';

export const libraryModels: readonly LibraryModel[] = [
  log,
  indexes,
  cleaner,
  abortedTransactions,
  retention,
  cluster,
  clusterWithEligibleLeaders,
  quorum,
  leaderAndIsr,
];
