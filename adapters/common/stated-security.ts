/**
 * Lets the cases about security use the accounts and listeners that the user's subject file states. It hands
 * out an account, and finds the port and the login for each connection.
 *
 * Errors  `Unsupported` for an account or listener that the file lacks, with the key to add.
 */
import {
  type Access,
  type Login,
  protocolOf,
  type SecuredProtocol,
  type StatedSecurity,
} from '../../conformance/driver/security/access.ts';
import type { Capability } from '../../conformance/driver/subject/capabilities.ts';
import type { ListenerChoice, NodeAddress, Operations } from '../../conformance/driver/subject/operations.ts';
import { type Authority, makeAuthority } from './certificates.ts';
import type { Endpoint } from './endpoint.ts';
import { tlsFor } from './secured-cluster.ts';
import { type Handlers, Unsupported } from './subject.ts';

/** A node with what is needed to find its other listeners. */
export interface PlacedNode extends NodeAddress {
  /** Its position among the nodes in the order of their ids, from 0. */
  readonly position: number;
  readonly namedPorts?: Readonly<Record<string, number>>;
}

const lacking = (reason: string): Unsupported => new Unsupported('security', reason);

export class StatedAccess {
  readonly #login: Login;
  readonly #security: StatedSecurity | undefined;
  #authority: Authority | undefined;
  #taken = 0;

  constructor({ login, security }: Access = { login: {} }) {
    this.#login = login;
    this.#security = security;
  }

  get capabilities(): Capability[] {
    if (!this.#security) return [];
    const { users, hasAuthorizer } = this.#security;
    const hasUsers = users.length > 0;
    const offered: [Capability, boolean][] = [
      ['accounts', hasUsers],
      ['acls', hasUsers && hasAuthorizer],
      ['sasl', hasUsers && this.#protocols.some((protocol) => protocol.startsWith('SASL'))],
      ['tls', this.#protocols.some((protocol) => protocol.endsWith('SSL'))],
    ];
    return offered.filter(([, isOffered]) => isOffered).map(([capability]) => capability);
  }

  get handlers(): Handlers {
    const security = this.#security;
    return security ? { 'account.take': async (wanted) => this.#take(security, wanted) } : {};
  }

  async endpoint(
    node: PlacedNode,
    { account, listener }: Operations['wire.open']['args'],
  ): Promise<Endpoint> {
    if (listener) return await this.#ofListener(node, listener);
    const { login } = this.#security?.users.find(({ name }) => name === account) ?? { login: this.#login };
    return { host: node.host, port: this.#portOf(node, protocolOf(login)), ...login };
  }

  get #protocols(): string[] {
    return [protocolOf(this.#login), ...Object.keys(this.#security?.listeners ?? {})];
  }

  #take(
    security: StatedSecurity,
    { role, except, mechanism }: Operations['account.take']['args'],
  ): Operations['account.take']['ok'] {
    const { users, administrator, isScramSettable } = security;
    const first = this.#taken++ % users.length;
    const free = [...users.slice(first), ...users.slice(0, first)].filter(
      ({ name }) => !except.includes(name),
    );
    const fitting = free.find(({ mechanisms }) => mechanisms.some((each) => each === mechanism));
    const found = role === 'user' ? (fitting ?? free[0]) : administrator;
    if (!found) throw lacking(`the case needs more than ${users.length} accounts in security.users`);
    const { login: _, ...account } = found;
    return { account, isScramSettable: isScramSettable && role === 'user' && found.password !== undefined };
  }

  async #ofListener(node: PlacedNode, choice: ListenerChoice): Promise<Endpoint> {
    const protocol = this.#protocols.find((each) =>
      choice.protocol === 'SASL' ? each.startsWith('SASL') : each === choice.protocol,
    );
    if (protocol === undefined)
      throw lacking(`the case needs a ${choice.protocol} listener in security.listeners`);
    const address = { host: node.host, port: this.#portOf(node, protocol) };
    if (!protocol.endsWith('SSL') || choice.withoutTls) return address;
    const logins = [this.#login, ...(this.#security?.users ?? []).map(({ login }) => login)];
    const model = logins.find((login) => protocolOf(login) === protocol) ?? logins.find(({ tls }) => tls);
    if (!model) throw lacking('the case needs a client configuration with TLS, for the authority to trust');
    // A SASL listener may ask for a certificate too. On the other one the case decides.
    const { key: _key, cert: _cert, ...anonymous } = model.tls!;
    const base = protocol === 'SSL' ? anonymous : model.tls;
    return {
      ...address,
      tls: { ...base, ...tlsFor(choice, () => this.#trustedAuthority()) },
    };
  }

  #trustedAuthority(): Authority {
    const stated = this.#security?.authority;
    if (!stated) throw lacking('the case issues a certificate, and needs security.certificateAuthority');
    this.#authority ??= makeAuthority(stated);
    return this.#authority;
  }

  #portOf({ port, position, namedPorts, id }: PlacedNode, protocol: string): number {
    if (protocol === protocolOf(this.#login)) return port;
    const stated = this.#security?.listeners[protocol as SecuredProtocol];
    const found = typeof stated === 'string' ? namedPorts?.[stated] : stated?.[position];
    if (found === undefined) throw lacking(`security.listeners.${protocol} names no port for node ${id}`);
    return found;
  }
}
