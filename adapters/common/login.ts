/**
 * Logs in on a new connection before the runner gets it. No frame of this login reaches a case or a report.
 *
 * Errors  `Refused` with the code `LOGIN_REFUSED`, `CONNECTION_CLOSED` or `CONNECTION_SLOW`.
 */
import type { Reply } from '../../conformance/driver/client/client.ts';
import {
  type LoginConnection,
  type LoginFailure,
  type LoginVersions,
  logIn,
} from '../../conformance/driver/sasl/log-in.ts';
import type { Mechanism } from '../../conformance/driver/sasl/mechanism.ts';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import type { Operations } from '../../conformance/driver/subject/operations.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import { harmless } from '../../conformance/wire/harmless.ts';
import { decodeResponse, encodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';
import { errorName } from '../../spec/protocol/errors.ts';
import { Refused } from './subject.ts';

/** A connection on sockets or in the simulator. */
export interface Frames {
  send(bytes: Uint8Array): void;
  receive(timeoutMs: number, maxBytes?: number): Promise<Operations['wire.receive']['ok']>;
}

export interface LoginOptions {
  readonly where: string;
  readonly timeoutMs: number;
  /** The API versions of the last login on this connection. */
  readonly versions?: LoginVersions | undefined;
}

export interface LoginSession {
  readonly versions: LoginVersions;
  /** The time after which the broker ends the session, or 0 if it does not end. */
  readonly lifetimeMs: number;
}

const [saslHandshake, saslAuthenticate] = [17, 36];

export async function logInOn(
  frames: Frames,
  mechanism: Mechanism,
  { where, timeoutMs, ...known }: LoginOptions,
): Promise<LoginSession> {
  const connection = requesterOn(frames, timeoutMs);
  try {
    const versions = known.versions ?? (await versionsOf(connection, where));
    const outcome = await logIn(connection, mechanism, versions);
    if (outcome.kind === 'accepted') return { versions, lifetimeMs: outcome.sessionLifetimeMs };
    throw new Refused(
      codes[outcome.kind],
      harmless(withoutSecrets(`${where} ${explained(outcome, mechanism.name)}`)),
    );
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    throw new Refused('LOGIN_REFUSED', `${where} answered the login with bytes that cannot be read`);
  }
}

const codes = {
  refused: 'LOGIN_REFUSED',
  invalid: 'LOGIN_REFUSED',
  closed: 'CONNECTION_CLOSED',
  timeout: 'CONNECTION_SLOW',
};

async function versionsOf(connection: LoginConnection, where: string): Promise<LoginVersions> {
  const reply = await connection.tryRequest('ApiVersions', 0, {});
  if (reply.kind !== 'answer')
    throw new Refused(
      codes[reply.kind],
      `${where} ${reply.kind === 'closed' ? 'closed the connection on' : 'did not answer'} ApiVersions v0`,
    );
  const newest = (apiKey: number): number => {
    const row = (reply.body.apiKeys as readonly Tree[]).find((each) => each.apiKey === apiKey);
    return Math.max(Number(row?.minVersion ?? 0), Math.min(Number(row?.maxVersion ?? 0), 1));
  };
  return { handshakeVersion: newest(saslHandshake), authenticateVersion: newest(saslAuthenticate) };
}

function explained(failure: LoginFailure, mechanism: string): string {
  if (failure.kind === 'closed') return `closed the connection during the login with ${mechanism}`;
  if (failure.kind === 'timeout') return `did not answer the login with ${mechanism}`;
  if (failure.kind === 'invalid') return `failed the login with ${mechanism}: ${failure.reason}`;
  const error = errorName(failure.errorCode) ?? `error ${failure.errorCode}`;
  if (error === 'UNSUPPORTED_SASL_MECHANISM')
    return `does not offer ${mechanism}: set sasl.mechanism to one of ${failure.mechanisms?.toSorted().join(', ')}`;
  if (error === 'ILLEGAL_SASL_STATE' && failure.mechanisms)
    return 'does not require a SASL login: set security.protocol to PLAINTEXT or SSL';
  return `refused the login with ${mechanism}: ${error}${failure.message ? ` (${failure.message})` : ''}`;
}

function requesterOn(frames: Frames, timeoutMs: number): LoginConnection {
  const sendFrame: LoginConnection['sendFrame'] = async (payload) => frames.send(framed(payload));
  const receiveFrame: LoginConnection['receiveFrame'] = async () => {
    const answer = await frames.receive(timeoutMs);
    if ('frame' in answer) return { kind: 'frame', frame: Uint8Array.fromBase64(answer.frame) };
    return { kind: 'closed' in answer ? 'closed' : 'timeout' };
  };
  const tryRequest = async (api: string, version: number, body: Tree): Promise<Reply> => {
    await sendFrame(encodeRequest(api, version, body, { correlationId: 0, clientId: 'ktck' }));
    const reply = await receiveFrame();
    if (reply.kind !== 'frame') return reply;
    const decoded = decodeResponse(api, version, reply.frame);
    return {
      kind: 'answer',
      header: decoded.header,
      body: decoded.body,
      frame: reply.frame,
      trailingBytes: 0,
    };
  };
  return { sendFrame, receiveFrame, tryRequest };
}
