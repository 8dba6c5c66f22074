/** Logins on connections of their own, and what a connection does afterwards. */
import { NONE, SASL_AUTHENTICATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import type { Connection, Reply } from '../../driver/client/client.ts';
import { type LoginOutcome, type LoginVersions, logIn } from '../../driver/sasl/log-in.ts';
import type { Mechanism } from '../../driver/sasl/mechanism.ts';
import { promised } from '../../driver/waits.ts';
import type { Tree } from '../../wire/tree.ts';

export type Context = Pick<CaseContext, 'client' | 'cluster' | 'security'>;

export const saslApis = { SaslHandshake: 1, SaslAuthenticate: 1, Metadata: 1 } as const;
export const scramNames = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;

/** What `loginResultOf` gives for SASL_AUTHENTICATION_FAILED. */
export const authenticationFailed = `error ${SASL_AUTHENTICATION_FAILED}`;

/** Describes the outcome of a login by its kind or its error code. */
export const loginResultOf = (outcome: LoginOutcome): string =>
  outcome.kind === 'refused' ? `error ${outcome.errorCode}` : outcome.kind;

/** A Metadata request without topics, which every user may send. */
export const brokersRequest = ['Metadata', 1, { topics: [] }] as const;

/** Whether the reply is a response that lists brokers. */
export const listsBrokers = (reply: Reply): boolean =>
  reply.kind === 'answer' && (reply.body.brokers as readonly Tree[]).length > 0;

/** Whether the broker answers a request for its brokers on this connection. */
export const isServed = async (connection: Connection): Promise<boolean> =>
  listsBrokers(await connection.tryRequest(...brokersRequest));

export interface Attempt {
  readonly result: string;
  /** Whether the request after the login is served. */
  readonly isServed: boolean;
}

export const acceptedLogin: Attempt = { result: 'accepted', isServed: true };
export const refusedLogin: Attempt = { result: authenticationFailed, isServed: false };

/** Logs in on a new connection, and says how that ended and whether a request is then served. */
export async function tryLogin(
  { security }: Context,
  mechanism: Mechanism,
  { node, ...versions }: LoginVersions & { readonly node?: number } = {},
): Promise<Attempt> {
  const connection = await security.connect(node === undefined ? {} : { node });
  const result = loginResultOf(await logIn(connection, mechanism, versions));
  const found = { result, isServed: await isServed(connection) };
  await connection.close();
  return found;
}

/** Each login costs both sides 4,096 hashes, so the pauses grow. */
const limits = { timeoutMs: 50_000, intervalMs: (pauses: number) => Math.round(25 * 1.5 ** pauses) };

/**
 * Logs in on each broker until the result is `wanted` or the time is up. Returns the distinct last results
 * for the caller to check.
 */
export async function onAllBrokers(
  context: Context,
  mechanism: Mechanism,
  wanted: string,
): Promise<string[]> {
  const results = new Set<string>();
  for (const node of context.cluster.nodes) {
    const read = async (): Promise<string> => (await tryLogin(context, mechanism, { node })).result;
    results.add(await context.client.eventually(read, (result) => result === wanted, limits));
  }
  return [...results];
}

/** Waits until every broker accepts the login. A timeout fails the requirement. */
export async function waitForLogin(context: Context, id: RequirementId, mechanism: Mechanism): Promise<void> {
  for (const node of context.cluster.nodes) {
    const read = async (): Promise<string> => (await tryLogin(context, mechanism, { node })).result;
    await context.client.waitFor(
      promised(id, `a login on broker ${node}`),
      read,
      (result) => result === acceptedLogin.result,
      limits,
    );
  }
}

/** Opens a connection, and sends SaslHandshake for this mechanism. */
export async function afterHandshake({ security }: Context, mechanism: string): Promise<Connection> {
  const connection = await security.connect();
  await connection.call('SaslHandshake', 1, { mechanism });
  return connection;
}

/** Sends SaslAuthenticate, and returns the bytes of the answer, or `undefined` after an error or a close. */
export async function sendAuthenticate(
  connection: Connection,
  authBytes: Uint8Array,
): Promise<Uint8Array | undefined> {
  const reply = await connection.tryRequest('SaslAuthenticate', 1, { authBytes });
  return reply.kind === 'answer' && reply.body.errorCode === NONE
    ? (reply.body.authBytes as Uint8Array)
    : undefined;
}

/** Waits for the next frame, and says whether one came, the connection was closed, or the time ran out. */
export const nextFrameOutcome = async (connection: Connection): Promise<string> =>
  (await connection.receiveFrame()).kind;
