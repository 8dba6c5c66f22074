/**
 * Accounts and listeners for cases that need `accounts`, `acls`, `sasl` or `tls`. Such cases run one at a
 * time, and their `client` may do everything.
 *
 * Errors  an account, mechanism or listener that the subject does not have ends the case as untestable.
 */
import { createHash } from 'node:crypto';
import { errorName } from '../../../spec/protocol/errors.ts';
import type { Tree } from '../../wire/tree.ts';
import type { Client, Connection } from '../client/client.ts';
import type { KafkaClient } from '../client/kafka-client.ts';
import { CaseEnded, untestable } from '../endings.ts';
import { logIn } from '../sasl/log-in.ts';
import type { Mechanism, MechanismName } from '../sasl/mechanism.ts';
import { oauthBearer, unsecuredToken } from '../sasl/oauth-bearer.ts';
import { plain } from '../sasl/plain.ts';
import { isScram, type ScramName, saltedPassword, scram, scramCodes } from '../sasl/scram.ts';
import type { Account, ListenerChoice } from '../subject/operations.ts';
import { perform } from '../subject/perform.ts';
import { runningNodes, type Session } from '../subject/session.ts';
import { keepSecret } from './secrets.ts';

export interface Security {
  /**
   * An account without permissions or quotas, and another one at each call. With a mechanism, one that can
   * log in with it.
   */
  user(mechanism?: MechanismName): Promise<Account>;
  /** An account that may do everything. */
  administrator(mechanism?: MechanismName): Promise<Account>;
  /**
   * A client whose connections are logged in as the account. The `client` of the case finds leaders and
   * coordinators for it.
   */
  as(account: Account): Client;
  /**
   * A connection without a SASL login, by default to a SASL listener. After a refused TLS handshake it is
   * closed.
   */
  connect(options?: Partial<ListenerChoice> & { readonly node?: number }): Promise<Connection>;
  /** The messages of a correct login of the account, for `logIn`. */
  mechanism(account: Account, name: MechanismName): Promise<Mechanism>;
}

const scramIterations = 4096;
const tokenLifetimeSeconds = 3600;
/** How long a broker may take to learn of a new credential. */
const loginTimeoutMs = 10_000;

export class CaseSecurity implements Security {
  readonly #session: Session;
  readonly #client: KafkaClient;
  readonly #taken: string[] = [];
  readonly #clients = new Map<string, Client>();
  #nonces = 0;

  constructor(session: Session, client: KafkaClient) {
    this.#session = session;
    this.#client = client;
  }

  async user(mechanism?: MechanismName): Promise<Account> {
    return await this.#takeAccount('user', mechanism);
  }

  async administrator(mechanism?: MechanismName): Promise<Account> {
    return await this.#takeAccount('administrator', mechanism);
  }

  as({ name }: Account): Client {
    return this.#clients.getOrInsertComputed(name, () => this.#client.loggedInAs(name));
  }

  async connect({ node, ...choice }: Parameters<Security['connect']>[0] = {}): Promise<Connection> {
    const protocol = choice.protocol ?? (choice.certificate ? 'SSL' : 'SASL');
    return await this.#client.connectTo({ ...choice, protocol }, node);
  }

  async mechanism({ name: user, password, mechanisms }: Account, name: MechanismName): Promise<Mechanism> {
    if (!mechanisms.includes(name)) untestable('declined', `the account ${user} cannot log in with ${name}`);
    if (name === 'OAUTHBEARER') {
      const iat = Math.floor((await this.#client.now()).wallMs / 1000);
      return oauthBearer(unsecuredToken({ sub: user, iat, exp: iat + tokenLifetimeSeconds }));
    }
    if (name === 'PLAIN') return plain(user, password!);
    // The nonce is the same in each run, so that `ktck recheck` can replay the case on its recorded
    // responses.
    return scram({ name, user, password: password!, nonce: `ktckClientNonce${++this.#nonces}` });
  }

  /**
   * Gets an account from the subject. If it lacks the wanted SCRAM mechanism, it is given a credential. The
   * case is untestable if the account cannot get the mechanism.
   */
  async #takeAccount(role: 'user' | 'administrator', mechanism: MechanismName | undefined): Promise<Account> {
    const { account, isScramSettable } = await perform(this.#session.subject, 'account.take', {
      role,
      except: role === 'user' ? [...this.#taken] : [],
      ...(mechanism && { mechanism }),
    });
    keepSecret(account.password ?? '');
    if (role === 'user') this.#client.restrictions.addUser(account, isScramSettable === true);
    this.#taken.push(account.name);
    if (mechanism === undefined || account.mechanisms.includes(mechanism)) return account;
    if (!isScram(mechanism) || !isScramSettable)
      untestable('declined', `the subject has no account that can log in with ${mechanism}`);
    const extended = { ...account, mechanisms: [...account.mechanisms, mechanism] };
    await this.#setCredential(extended, mechanism);
    for (const { id } of runningNodes(this.#session)) await this.#untilAccepted(extended, mechanism, id);
    return extended;
  }

  /** Sets a SCRAM credential for the account's password. A refusal makes the case inconclusive. */
  async #setCredential({ name, password }: Account, mechanism: ScramName): Promise<void> {
    const salt = new Uint8Array(createHash('sha256').update(name).digest());
    const upsertion = {
      name,
      mechanism: scramCodes[mechanism],
      iterations: scramIterations,
      salt,
      saltedPassword: saltedPassword(mechanism, password!, salt, scramIterations),
    };
    const api = 'AlterUserScramCredentials';
    const body = { deletions: [], upsertions: [upsertion] };
    const { results } = await this.#client.requestToController(api, this.#client.version(api), body);
    const errorCode = (results as readonly Tree[])[0]?.errorCode;
    if (errorCode !== 0)
      throw new CaseEnded({
        kind: 'inconclusive',
        cause: 'refused',
        reason: `${api} returned ${errorName(Number(errorCode)) ?? `error ${errorCode}`} for ${name}`,
      });
  }

  /** Tries to log in at the node until it is no longer refused, for a limited time. */
  async #untilAccepted(account: Account, mechanism: ScramName, node: number): Promise<void> {
    const tryLogIn = async (): Promise<string> => {
      const connection = await this.connect({ node });
      const outcome = await logIn(connection, await this.mechanism(account, mechanism));
      await connection.close();
      return outcome.kind;
    };
    // The case checks whether the login succeeds.
    await this.#client.within(loginTimeoutMs, tryLogIn, (kind) => kind !== 'refused');
  }
}
