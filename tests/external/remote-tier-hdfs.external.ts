/**
 * The reference with HDFS as remote tier, served by the mini cluster of Hadoop from Maven Central.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict. Exit 0 passed, 1
 *         failed, 69 a tool is missing.
 */
import { conclude } from '../support/external-session.ts';
import { startHdfs } from './remote-tiers/servers.ts';
import { testTier } from './remote-tiers/session.ts';

await conclude(() => testTier('HDFS', startHdfs));
