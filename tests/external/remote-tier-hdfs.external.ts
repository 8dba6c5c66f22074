/** The reference with HDFS as remote tier, served by the mini cluster of Hadoop from Maven Central. */
import { conclude } from '../support/external-session.ts';
import { startHdfs } from './remote-tiers/servers.ts';
import { testTier } from './remote-tiers/session.ts';

await conclude(() => testTier('HDFS', startHdfs));
