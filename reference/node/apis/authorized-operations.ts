/**
 * What a client may do with a resource: everything, since there is no authorizer.
 *
 * Units   sets of operations are bits, 1 << code.
 * Source  KIP-430
 */

/** The operations were not requested. */
export const NOT_ASKED = -2_147_483_648;
export const TOPIC_OPERATIONS = 3576;
export const CLUSTER_OPERATIONS = 8096;
