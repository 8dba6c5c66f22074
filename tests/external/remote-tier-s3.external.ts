/**
 * The reference with S3 as remote tier, served by rclone: from the PATH, or else from conda-forge through
 * micromamba.
 */
import { conclude } from '../support/external-session.ts';
import { startS3 } from './remote-tiers/servers.ts';
import { testTier } from './remote-tiers/session.ts';

await conclude(() => testTier('S3', startS3));
