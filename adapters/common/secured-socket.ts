/**
 * Secures a connection with TLS or a SASL login, and logs in again before its session ends (KIP-368). So the
 * cases run on a secured broker without knowing of its security.
 *
 * Shape   what is sent during a login waits for its end, so the caller sees a connection like any other.
 * Errors  `ready` rejects if the first login fails. Later, a refused login is thrown by `receive`, and other
 *         failures close the connection.
 */
import type { Socket } from 'node:net';
import { decodeRequest } from '../../conformance/wire/request.ts';
import type { Endpoint } from './endpoint.ts';
import { endsWithin } from './ends-within.ts';
import { type Channel, FramedSocket } from './framed-socket.ts';
import { type LoginSession, logInOn } from './login.ts';
import { Refused } from './subject.ts';
import { withTls } from './tls.ts';

/** Kafka refuses a second re-authentication within a second. */
const shortestSessionMs = 1_100;
/** A case may keep a node paused for as long as it runs. */
const [timeoutMs, pausedTimeoutMs] = [30_000, 600_000];

export class SecuredSocket implements Channel {
  readonly ready: Promise<void>;
  readonly #socket: Socket;
  readonly #endpoint: Endpoint;
  #channel: FramedSocket | undefined;
  #session: LoginSession | undefined;
  #renewAtMs = Number.POSITIVE_INFINITY;
  #unanswered = 0;
  /** The login that is under way; it never rejects. */
  #login: Promise<void> | undefined;
  #waiting: Uint8Array[] = [];
  #failure: unknown;

  constructor(socket: Socket, endpoint: Endpoint) {
    this.#socket = socket;
    this.#endpoint = endpoint;
    this.ready = this.#begin(endpoint.isPaused ? pausedTimeoutMs : timeoutMs);
    this.#hold(this.ready);
  }

  send(bytes: Uint8Array): void {
    // The answers of a login must not mix with those that the caller waits for.
    if (!this.#login && this.#unanswered === 0 && performance.now() > this.#renewAtMs)
      this.#hold(this.#logIn(timeoutMs));
    if (this.#session?.lifetimeMs !== 0 && this.#endpoint.sasl && isAnswered(bytes)) this.#unanswered += 1;
    if (this.#login) this.#waiting.push(bytes);
    else this.#channel?.send(bytes);
  }

  async receive(withinMs: number, maxBytes?: number): ReturnType<Channel['receive']> {
    const deadline = performance.now() + withinMs;
    if (this.#login && !(await endsWithin(this.#login, withinMs))) return { timedOut: true };
    if (this.#failure instanceof Refused && this.#failure.code === 'LOGIN_REFUSED') throw this.#failure;
    if (this.#failure !== undefined) return { closed: true };
    const answer = await this.#channel!.receive(deadline - performance.now(), maxBytes);
    if ('frame' in answer) this.#unanswered = Math.max(0, this.#unanswered - 1);
    return answer;
  }

  close(): void {
    this.#channel?.close();
    this.#socket.destroy();
  }

  async #begin(withinMs: number): Promise<void> {
    this.#channel = new FramedSocket(
      this.#endpoint.tls ? await withTls(this.#socket, this.#endpoint, withinMs) : this.#socket,
    );
    await this.#logIn(withinMs);
  }

  async #logIn(withinMs: number): Promise<void> {
    const { host, port, sasl } = this.#endpoint;
    if (!sasl) return;
    this.#renewAtMs = Number.POSITIVE_INFINITY;
    const options = { where: `${host}:${port}`, timeoutMs: withinMs, versions: this.#session?.versions };
    this.#session = await logInOn(this.#channel!, await sasl(), options);
    const { lifetimeMs } = this.#session;
    if (lifetimeMs > 0) this.#renewAtMs = performance.now() + Math.max(lifetimeMs / 2, shortestSessionMs);
  }

  #hold(login: Promise<void>): void {
    this.#login = login
      .catch((error: unknown) => {
        this.#failure = error;
        this.close();
      })
      .then(() => {
        this.#login = undefined;
        for (const bytes of this.#waiting.splice(0)) this.#channel?.send(bytes);
      });
  }
}

/** Whether the broker responds to this request. It does to all but a Produce with acks=0. */
function isAnswered(frame: Uint8Array): boolean {
  const isProduce = frame[4] === 0 && frame[5] === 0;
  try {
    return !isProduce || decodeRequest(frame.subarray(4)).body.acks !== 0;
  } catch {
    return true;
  }
}
