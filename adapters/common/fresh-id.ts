/** Makes up the ids of clusters and of log directories. */
import { randomBytes } from 'node:crypto';

/** Returns 22 random base64url characters. They do not begin with a dash, which Kafka's own tools refuse. */
export const freshId = (): string => randomBytes(16).toString('base64url').replace(/^[-_]/, 'A');
