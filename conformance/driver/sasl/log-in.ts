/**
 * A whole SASL login on a connection: SaslHandshake, then the messages of the mechanism. On a connection that is logged in, it is a
 * re-authentication.
 *
 * Errors  every outcome is a value.
 * Source  KIP-43, KIP-152 (SaslAuthenticate), KIP-368 (session lifetime).
 */
import type { Connection } from '../client/client.ts';
import type { Mechanism } from './mechanism.ts';

export type LoginConnection = Pick<Connection, 'tryRequest' | 'sendFrame' | 'receiveFrame'>;

export interface LoginVersions {
  /** By default 1. After version 0 the messages are frames without a header. */
  readonly handshakeVersion?: number;
  /** By default 1, the first with the session lifetime. */
  readonly authenticateVersion?: number;
}

export type LoginFailure =
  /** `mechanisms` are those that the broker offers, if it has refused the handshake. */
  | {
      readonly kind: 'refused';
      readonly errorCode: number;
      readonly message: string | null;
      readonly mechanisms?: readonly string[];
    }
  | { readonly kind: 'invalid'; readonly reason: string }
  | { readonly kind: 'closed' }
  | { readonly kind: 'timeout' };

/** A lifetime of 0 means that the session does not end. */
export type LoginOutcome = { readonly kind: 'accepted'; readonly sessionLifetimeMs: number } | LoginFailure;

type Round =
  | { readonly kind: 'message'; readonly bytes: Uint8Array; readonly sessionLifetimeMs: number }
  | LoginFailure;

export async function logIn(
  connection: LoginConnection,
  mechanism: Mechanism,
  { handshakeVersion = 1, authenticateVersion = 1 }: LoginVersions = {},
): Promise<LoginOutcome> {
  const handshake = await connection.tryRequest('SaslHandshake', handshakeVersion, {
    mechanism: mechanism.name,
  });
  if (handshake.kind !== 'answer') return handshake;
  const errorCode = handshake.body.errorCode as number;
  if (errorCode !== 0)
    return { kind: 'refused', errorCode, message: null, mechanisms: handshake.body.mechanisms as string[] };
  const received: Uint8Array[] = [];
  for (let sessionLifetimeMs = 0; ; ) {
    const step = mechanism.next(received);
    if (step.kind === 'done') return { kind: 'accepted', sessionLifetimeMs };
    if (step.kind === 'invalid') return step;
    const round =
      handshakeVersion === 0
        ? await withoutHeader(connection, step.message)
        : await inRequest(connection, authenticateVersion, step.message);
    if (round.kind !== 'message') return round;
    received.push(round.bytes);
    sessionLifetimeMs = round.sessionLifetimeMs;
  }
}

async function withoutHeader(connection: LoginConnection, message: Uint8Array): Promise<Round> {
  await connection.sendFrame(message);
  const reply = await connection.receiveFrame();
  return reply.kind === 'frame' ? { kind: 'message', bytes: reply.frame, sessionLifetimeMs: 0 } : reply;
}

async function inRequest(
  connection: LoginConnection,
  version: number,
  authBytes: Uint8Array,
): Promise<Round> {
  const reply = await connection.tryRequest('SaslAuthenticate', version, { authBytes });
  if (reply.kind !== 'answer') return reply;
  const { errorCode, errorMessage, sessionLifetimeMs = 0 } = reply.body;
  if (errorCode !== 0)
    return { kind: 'refused', errorCode: errorCode as number, message: errorMessage as string | null };
  return {
    kind: 'message',
    bytes: reply.body.authBytes as Uint8Array,
    sessionLifetimeMs: Number(sessionLifetimeMs),
  };
}
