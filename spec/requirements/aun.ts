/**
 * Authentication: TLS, SASL, credentials and tokens.
 *
 * Shape   spliced by id into `spec/text/42-authentication.md`.
 */
import { area, must } from './define.ts';
import { redpandaDocs } from './other-brokers.ts';

const SECURITY = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security';
const SERVER =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/authenticator/SaslServerAuthenticator.java';
const PLAIN =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/plain/internals/PlainSaslServer.java';
const SCRAM =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/scram/internals/ScramSaslServer.java';
const OAUTH =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/oauthbearer/internals/OAuthBearerSaslServer.java';
const ENGINE =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/ssl/DefaultSslEngineFactory.java';
const APIS = 'kafka@4.3.1:core/src/main/scala/kafka/server/KafkaApis.scala';
const SOCKETS = 'kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala';
const CHANGES = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/ScramControlManager.java';
const DESCRIBE = 'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/ScramImage.java#describe';
const TOKENS =
  'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/DelegationTokenControlManager.java';
const UNSIGNED =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/oauthbearer/internals/unsecured/OAuthBearerUnsecuredValidatorCallbackHandler.java';
const JAAS = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/security/JaasConfig.java';
const NETWORK_PACKAGE = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/network';
const since39 = { modes: ['zk', 'kraft'], since: '3.9' } as const;
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;
const since3 = { modes: ['zk', 'kraft'], since: '3.3' } as const;
/** ZooKeeper mode has had both for longer. */
const scramApis = { modes: ['zk', 'kraft'], since: '3.5' } as const;
const tokens = { modes: ['zk', 'kraft'], since: '3.6' } as const;

/** Append only: a number is never given twice. */
export const aun = area('AUN', {
  'AUN-001': must({
    title: 'A SASL listener carries out no request before the login',
    text: `Before a connection to a SASL listener has logged in, the broker MUST NOT carry out any request but
      ApiVersions, SaslHandshake and SaslAuthenticate. It MUST answer ApiVersions.`,
    why: `Otherwise the login protects nothing. Clients ask for the versions first, to choose that of the
      handshake.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER, 'KIP-43'],
  }),
  'AUN-002': must({
    title: 'SaslHandshake lists the enabled mechanisms and refuses any other',
    text: `The broker MUST answer a SaslHandshake for an enabled mechanism without an error, and one for any other
      with UNSUPPORTED_SASL_MECHANISM (33). Both responses MUST list the enabled mechanisms.`,
    why: 'A client with the wrong mechanism shows the list to its user and does not retry.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER, 'KIP-43'],
  }),
  'AUN-003': must({
    title: 'Another request in the middle of a login gets ILLEGAL_SASL_STATE',
    text: `When a request other than SaslAuthenticate follows a SaslHandshake of version 1, an Apache broker MUST
      answer it with ILLEGAL_SASL_STATE (34) and close the connection.`,
    why: `The handshake alone proves nothing about the client.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER, 'KIP-152'],
  }),
  'AUN-004': must({
    title: 'PLAIN accepts the correct password',
    text: `When the PLAIN token of a SaslAuthenticate has the name and the password of a user, the broker MUST
      answer without an error, and MUST serve the requests that follow.`,
    why: `Most hosted services use PLAIN over TLS.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [PLAIN, 'RFC 4616'],
  }),
  'AUN-005': must({
    title: 'A wrong password or an unknown user gets SASL_AUTHENTICATION_FAILED',
    text: `The broker MUST answer a PLAIN token with a wrong password or an unknown user with
      SASL_AUTHENTICATION_FAILED (58), and MUST NOT serve the requests that follow.`,
    why: 'A client treats a closed connection as a network failure and retries forever. SASL_AUTHENTICATION_FAILED makes it stop and report the error.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [PLAIN, 'KIP-152'],
  }),
  'AUN-006': must({
    title: 'A malformed PLAIN token is refused',
    text: `The broker MUST NOT accept a PLAIN token that does not have exactly three parts, or whose user or password is
      empty.`,
    why: 'A parser that stops early or skips an empty part compares something other than the password.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [PLAIN, 'RFC 4616'],
  }),
  'AUN-007': must({
    title: 'The authorization id must be absent or the name of the user',
    text: `In every mechanism the broker MUST accept an authorization id that is the name of the user, and MUST NOT
      accept that of another user.`,
    why: `SASL lets a client ask to act as somebody else. Kafka has no permission for that. Some clients send
      their own name there.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [PLAIN, SCRAM, OAUTH],
  }),
  'AUN-008': must({
    title: 'After SaslHandshake version 0 the tokens are frames without a header',
    text: `After a SaslHandshake of version 0 the broker MUST read each token as a frame without a request header,
      and MUST reply in the same form: to PLAIN with an empty frame. If the login fails, it MUST close
      the connection.`,
    why: `Clients from before release 1.0 log in this way, and some current ones do so by default.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER, 'KIP-43'],
  }),
  'AUN-009': must({
    title: 'SASL requests outside a login get ILLEGAL_SASL_STATE',
    text: `On a listener without SASL, and after a login whose session has no end, an Apache broker MUST answer
      SaslHandshake and SaslAuthenticate with ILLEGAL_SASL_STATE (34), and MUST continue serving the
      connection.`,
    why: `A client with SASL learns that it has connected to the wrong listener. No second login changes the
      principal of a connection.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${APIS}#handleSaslHandshakeRequest`],
  }),
  'AUN-010': must({
    title: 'Before the login a frame has at most sasl.server.max.receive.size bytes',
    text: `Before the login an Apache broker MUST close a connection that announces a frame above
      \`sasl.server.max.receive.size\`, by default 524,288 bytes. After the login it MUST accept larger
      frames.`,
    why: `Otherwise a client without any password could make the broker hold 100 MB for each connection.`,
    profile: 'apache',
    harm: 'crash',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire'],
    source: [SERVER, 'CVE-2022-34917'],
  }),
  'AUN-011': must({
    title: 'A client may send its login and its first request without waiting',
    text: `An Apache broker MUST answer SaslHandshake, SaslAuthenticate and the request after them in order, even
      if they arrive together.`,
    why: 'The bytes after the last token are the first request; they must not be lost when the login ends.',
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER],
  }),
  'AUN-012': must({
    title: 'SCRAM accepts the correct password, and the broker proves that it has the credential',
    text: `For SCRAM-SHA-256 and SCRAM-SHA-512 the broker MUST answer the first message with the nonce of the
      client followed by its own, the salt and the iterations. It MUST answer a correct proof with its
      signature of the exchange, and MUST serve the requests that follow.`,
    why: `A client checks the signature, and closes the connection if it is wrong.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802', 'KIP-84'],
  }),
  'AUN-013': must({
    title: 'SCRAM with a wrong password or an unknown user gets SASL_AUTHENTICATION_FAILED',
    text: `The broker MUST end a SCRAM login with SASL_AUTHENTICATION_FAILED (58) if the user has no credential or
      the proof is wrong, and MUST NOT serve the requests that follow.`,
    why: `The proof is the only evidence that the client has the password.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802'],
  }),
  'AUN-014': must({
    title: 'A recorded SCRAM login cannot be replayed',
    text: `The broker MUST choose a new nonce for each SCRAM login, and MUST NOT accept a final message with the
      nonce of another login.`,
    why: `Without TLS anybody on the network can record both messages of the client.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802'],
  }),
  'AUN-015': must({
    title: 'A malformed SCRAM message is refused',
    text: `The broker MUST NOT continue a SCRAM login after a first message without header, user or nonce, or after
      a final message without a proof.`,
    why: `Both messages come from a client that has not logged in.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802'],
  }),
  'AUN-016': must({
    title: 'A comma or an equals sign in the name of a SCRAM user is escaped',
    text: `The broker MUST read \`=2C\` in the user name of a SCRAM message as a comma, and \`=3D\` as an equals
      sign.`,
    why: `Names that come from directories, such as \`cn=ann,ou=dev\`, have both.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802'],
  }),
  'AUN-017': must({
    title: 'AlterUserScramCredentials creates, replaces and deletes a credential',
    text: `After AlterUserScramCredentials has succeeded for a user, every broker MUST eventually accept the password
      of an upsertion and no earlier one, and MUST eventually refuse the user after a deletion.`,
    why: `Passwords are changed and revoked without a restart.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [CHANGES, 'KIP-554'],
  }),
  'AUN-018': must({
    title: 'An invalid change of a SCRAM credential gets an error for its user',
    text: `AlterUserScramCredentials MUST have one result for each user: UNACCEPTABLE_CREDENTIAL (93) for an empty
      name or fewer than 4,096 iterations, UNSUPPORTED_SASL_MECHANISM (33) for an unknown mechanism,
      DUPLICATE_RESOURCE (92) for a credential that is named twice, and RESOURCE_NOT_FOUND (91) for the
      deletion of one that does not exist. The valid changes of other users MUST succeed.`,
    why: `An administrator changes many users in one request, and needs to know which have failed.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [CHANGES, 'KIP-554'],
  }),
  'AUN-019': must({
    title: 'DescribeUserScramCredentials lists mechanisms and iterations',
    text: `DescribeUserScramCredentials MUST return the mechanism and the iterations of each credential of the
      named users, and of all users if the list is null or empty.`,
    why: `Tools that manage users compare this with what they want.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [DESCRIBE, 'KIP-554'],
  }),
  'AUN-020': must({
    title: 'Describing an unknown or repeated SCRAM user gets an error for this user',
    text: `DescribeUserScramCredentials MUST return RESOURCE_NOT_FOUND (91) for a named user without credentials,
      and DUPLICATE_RESOURCE (92), once, for a user that is named twice.`,
    why: `The Admin client completes one future for each user from these codes.`,
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [DESCRIBE, 'KIP-554'],
  }),
  'AUN-021': must({
    title: 'SCRAM credentials survive a restart',
    text: `After a restart a broker MUST accept the SCRAM credentials that it had, and MUST NOT accept those that
      were deleted.`,
    why: `A restart must neither lock users out nor let revoked ones in.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'node-loss',
    applies: scramApis,
    seenBy: ['wire', 'lifecycle'],
    source: [CHANGES, 'KIP-900'],
  }),
  'AUN-022': must({
    title: 'OAUTHBEARER accepts a valid token',
    text: `The broker MUST answer an OAUTHBEARER message with a valid token without an error and without bytes,
      whatever extensions it has, and MUST serve the requests that follow.`,
    why: 'A client treats any bytes in this response as a rejection.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [OAUTH, 'RFC 7628', 'KIP-255', 'KIP-342'],
  }),
  'AUN-023': must({
    title: 'An expired token or one without a subject is refused',
    text: `The broker MUST end an OAUTHBEARER login with SASL_AUTHENTICATION_FAILED (58) if the token has expired
      or names no subject.`,
    why: `A token cannot be revoked. Its expiry is the only limit for one that was stolen.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [OAUTH, 'RFC 7628', 'KIP-255'],
  }),
  'AUN-024': must({
    title: 'A signed token needs the key, issuer and audience that the broker expects',
    text: `With \`OAuthBearerValidatorCallbackHandler\` the broker MUST NOT accept a token unless a key at
      \`sasl.oauthbearer.jwks.endpoint.url\` has signed it, and it has the expected issuer and audience.`,
    why: `Anybody can write an unsigned token, and an issuer also signs tokens for other services.`,
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire'],
    source: [`${SECURITY}/oauthbearer/BrokerJwtValidator.java#validate`, 'KIP-768'],
  }),
  'AUN-025': must({
    title: 'The last response of a login states the lifetime of the session',
    text: `With \`connections.max.reauth.ms\` above 0, the last SaslAuthenticate response of a login MUST have a
      \`session_lifetime_ms\` above 0. It MUST NOT be above this setting for its listener and mechanism, or above the
      time that the token of the client has left.`,
    why: `The client plans its next login by this number.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [SERVER, 'KIP-368'],
  }),
  'AUN-026': must({
    title: 'After the end of a session the next request closes the connection',
    text: `When the lifetime of a session has passed without a new login, the broker MUST close the connection at
      the next request other than SaslHandshake, without answering it.`,
    why: 'Otherwise a connection outlives the revocation of its credential forever.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${SOCKETS}#processCompletedReceives`, 'KIP-368'],
  }),
  'AUN-027': must({
    title: 'A new login on the same connection begins a new session',
    text: `On a connection whose session has a lifetime, the broker MUST accept a new login of the same user with
      the same mechanism, even after the end of the session, and MUST then serve requests for the new
      lifetime.`,
    why: `Clients log in again when they next use a connection. After an idle period the session may already have
      ended.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [SERVER, 'KIP-368'],
  }),
  'AUN-028': must({
    title: 'A new login on the same connection cannot change user or mechanism',
    text: `An Apache broker MUST NOT accept a second login on a connection with a different user or mechanism
      than the first.`,
    why: 'Quotas, fetch sessions and requests that are in flight belong to the first principal.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER, 'KIP-368'],
  }),
  'AUN-029': must({
    title: 'A TLS listener serves requests only over TLS',
    text: `A listener with TLS MUST serve requests after a handshake of TLS 1.2, and MUST NOT carry out a request
      that is sent without TLS.`,
    why: `Every current client has TLS 1.2. A port that also accepted plaintext would hide a client that sends its
      password unencrypted.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [ENGINE],
  }),
  'AUN-030': must({
    title: 'With ssl.client.auth=required a client needs a valid certificate',
    text: `On a listener that requires client certificates, the broker MUST NOT serve a client whose certificate is
      missing, expired, or not issued by a trusted authority.`,
    why: `The certificate is the login of such a client.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [ENGINE],
  }),
  'AUN-031': must({
    title: 'The principal of a client with a certificate is its subject',
    text: `On an SSL listener the name of the principal MUST be the subject of the certificate in the form of RFC
      2253, unless \`ssl.principal.mapping.rules\` change it.`,
    why: 'ACLs contain this string. With another order or other escapes they match no principal.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SECURITY}/authenticator/DefaultKafkaPrincipalBuilder.java`, 'KIP-371'],
  }),
  'AUN-032': must({
    title: 'A client that has logged in with a delegation token cannot manage tokens',
    text: `The broker MUST answer the four APIs of delegation tokens with DELEGATION_TOKEN_REQUEST_NOT_ALLOWED (64)
      on a connection that has logged in with a delegation token.`,
    why: 'Otherwise the holder of a token could extend its access indefinitely.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [`${APIS}#allowTokenRequests`, 'KIP-48'],
  }),
  'AUN-033': must({
    title: 'CreateDelegationToken returns a token of the client with a limited life',
    text: `CreateDelegationToken MUST return an id and a secret that no other token has, with the client as the
      owner. The maximum time MUST NOT be later than \`max_lifetime_ms\` after the issue time, and the
      expiry MUST lie between the two.`,
    why: `A framework hands the token to the workers of a job, in place of the password of its user.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-034': must({
    title: 'A delegation token authenticates as its owner',
    text: `Every broker MUST eventually accept a SCRAM login with the extension \`tokenauth=true\`, the id of a token
      as the user, and its secret in base64 as the password. The principal MUST be the owner of the
      token. The broker MUST NOT accept another password.`,
    why: `The workers get exactly the permissions of the owner.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [SCRAM, 'KIP-48'],
  }),
  'AUN-035': must({
    title: 'RenewDelegationToken moves the expiry, at most to the maximum time',
    text: `RenewDelegationToken MUST set the expiry of a token to \`renew_period_ms\` from now, and MUST NOT set it
      beyond the maximum time of the token.`,
    why: `A job that runs for days renews its token. The maximum time limits a renewer that is never stopped.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-036': must({
    title: 'ExpireDelegationToken with a negative period revokes the token',
    text: `After ExpireDelegationToken with a negative period every broker MUST eventually refuse logins with the
      token, and its renewal MUST get DELEGATION_TOKEN_NOT_FOUND (62).`,
    why: `A token is revoked when its job ends, or when it was stolen.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-037': must({
    title: 'DescribeDelegationToken shows a token to its owner and renewers, and not to others',
    text: `DescribeDelegationToken MUST eventually list a token with its secret for its owner and its renewers, and
      MUST NOT list it for another user without a permission.`,
    why: `The response has the secret, with which anybody can log in as the owner.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [`${APIS}#handleDescribeTokensRequest`, 'KIP-48'],
  }),
  'AUN-038': must({
    title: 'An expired delegation token gives no access and cannot be renewed',
    text: `After the expiry of a token the broker MUST NOT serve a request of a new login with it, and MUST NOT
      renew it.`,
    why: `Apache Kafka accepts such a login until it has removed the token, but the session has already ended.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire', 'time'],
    source: [TOKENS, SERVER, 'KIP-48'],
  }),
  'AUN-039': must({
    title: 'Nodes authenticate to each other as clients do',
    text: `On a listener between brokers or of controllers that has TLS or SASL, a node MUST connect with its own
      key store and login module for this listener, and with the mechanism of
      \`sasl.mechanism.inter.broker.protocol\` or \`sasl.mechanism.controller.protocol\`.`,
    why: `Replication reads every topic, and the controller decides everything. These listeners need a login most.`,
    profile: 'internal',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${NETWORK_PACKAGE}/ChannelBuilders.java#clientChannelBuilder`],
  }),
  'AUN-040': must({
    title: 'A token for another owner needs the permission CreateTokens',
    text: `The broker MUST answer a CreateDelegationToken that names another owner with
      DELEGATION_TOKEN_AUTHORIZATION_FAILED (65), unless the client has CreateTokens on this user. With
      the permission the token MUST belong to the named owner.`,
    why: `Whoever creates a token knows its secret, and can log in as its owner.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [`${APIS}#handleCreateTokenRequest`, 'KIP-373'],
  }),
  'AUN-041': must({
    title: 'Only the owner and the renewers may renew or expire a token',
    text: `The broker MUST accept RenewDelegationToken from the owner and the renewers of a token. It MUST answer
      RenewDelegationToken and ExpireDelegationToken of any other user with
      DELEGATION_TOKEN_OWNER_MISMATCH (63).`,
    why: `Every worker knows the secret that these requests name. It must not be enough to extend the token.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-042': must({
    title: 'The migration to KRaft keeps SCRAM credentials in both stores',
    text: `The controller MUST copy the SCRAM credentials from ZooKeeper to the metadata log. Until the migration
      is finalised it MUST write later changes of them to ZooKeeper too.`,
    why: 'Clients must be able to log in at brokers of both modes, and after a rollback.',
    profile: 'internal',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk'], since: '3.7' },
    seenBy: ['wire', 'lifecycle'],
    source: ['kafka@3.9.2:core/src/main/scala/kafka/zk/migration/ZkConfigMigrationClient.scala', 'KIP-866'],
  }),
  'AUN-043': must({
    title: 'ApiVersions is answered once before the login',
    text: `An Apache broker MUST close a connection that sends a second ApiVersions before its SaslHandshake, unless the first one
      had a version that the broker does not serve.`,
    why: 'A client without an account must not be able to keep a connection busy.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${SERVER}#handleApiVersionsRequest`],
  }),
  'AUN-044': must({
    title: 'The nonce of a SCRAM client may have any printable character but the comma',
    text: `The broker MUST accept a SCRAM login whose client nonce has any of the characters from \`!\` to \`~\` except the
      comma.`,
    why: 'Clients write their random bytes in different alphabets, among them base64 with `+`, `/` and `=`.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802'],
  }),
  'AUN-045': must({
    title: 'SCRAM messages follow the grammar of RFC 5802',
    text: `An Apache broker MUST ignore a single unknown extension in the first SCRAM message. It MUST answer with
      SASL_AUTHENTICATION_FAILED (58) a message that asks for channel binding or breaks the grammar of RFC 5802, and a
      final message whose nonce does not end with that of its challenge, even if the proof is right.`,
    why: 'The proof covers the text of the messages, and not their meaning.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: since39,
    seenBy: ['wire'],
    source: [SCRAM, 'RFC 5802', 'CVE-2024-56128'],
  }),
  'AUN-046': must({
    title: 'A user has one SCRAM credential for each mechanism',
    text: `A broker that offers both SCRAM mechanisms MUST keep a credential of a user for each: a password counts only for its
      mechanism, and the deletion of one credential MUST leave the other.`,
    why: `Clients move from one mechanism to the other while both work. Redpanda keeps one credential for each
      user.`,
    profile: 'apache',
    harm: 'client',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [CHANGES, 'KIP-554', redpandaDocs('develop/pages/kafka-clients.adoc')],
  }),
  'AUN-047': must({
    title: 'A refused change leaves the SCRAM credential as it was',
    text: `When AlterUserScramCredentials returns an error that is not retriable for a user, the broker MUST NOT create,
      replace or delete a credential of this user.`,
    why: 'After an error the administrator continues using the old password.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [CHANGES, 'KIP-554'],
  }),
  'AUN-048': must({
    title: 'A SCRAM credential has at most 16,384 iterations',
    text: `An Apache broker MUST accept a SCRAM credential with 16,384 iterations, and MUST answer one with more with
      UNACCEPTABLE_CREDENTIAL (93).`,
    why: 'A client computes that many hashes at each login.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: scramApis,
    seenBy: ['wire'],
    source: [CHANGES, 'KIP-554'],
  }),
  'AUN-049': must({
    title: 'An OAUTHBEARER message follows the grammar of RFC 7628',
    text: `An Apache broker MUST answer an OAUTHBEARER message that breaks the grammar of RFC 7628, or has no field \`auth\`,
      at once with SASL_AUTHENTICATION_FAILED (58). It MUST accept the word \`Bearer\` in any letter case and no other
      word, and extensions before the token.`,
    why: 'The message comes from a client that has not logged in.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [OAUTH, 'RFC 7628'],
  }),
  'AUN-050': must({
    title: 'An invalid unsigned token gets the status invalid_token',
    text: `An Apache broker that accepts unsigned tokens MUST answer with the status \`invalid_token\` unless the token has
      three parts in base64, JSON in the first two, the algorithm \`none\`, no signature, a subject that is a string and not
      blank, a number as its expiry, and no issue time in the future.`,
    why: 'A token that names an algorithm must not count as checked when nobody has checked it.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [UNSIGNED, 'KIP-255'],
  }),
  'AUN-051': must({
    title: 'A new login on the same connection checks the password again',
    text: `The broker MUST NOT accept a new login with a wrong password on a connection that is logged in, and MUST NOT serve
      the connection after the end of its session.`,
    why: 'Otherwise a client whose password was changed keeps its connection forever.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [SERVER, 'KIP-368'],
  }),
  'AUN-052': must({
    title: 'A connection begins a new login at most once per second',
    text: `Within a second after the beginning of a new login on a connection that was logged in, an Apache broker MUST answer
      another SaslHandshake with ILLEGAL_SASL_STATE (34), and MUST continue serving the connection.`,
    why: 'Logins are not throttled by quotas.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${NETWORK_PACKAGE}/KafkaChannel.java#maybeBeginServerReauthentication`, 'KIP-368'],
  }),
  'AUN-053': must({
    title: 'ExpireDelegationToken with a period of 0 or more moves the expiry',
    text: `For the owner or a renewer, ExpireDelegationToken with a period of 0 or more MUST set the expiry of this token, and
      of no other, to that period from now, at most to its maximum time. DescribeDelegationToken MUST eventually show the new
      expiry. For a token that has expired the request MUST fail.`,
    why: 'A job that ends gives its last workers a short time to finish.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire', 'time'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-054': must({
    title: 'A lifetime or renewal period of −1 asks for the default',
    text: `The broker MUST accept −1 as \`max_lifetime_ms\` of CreateDelegationToken and as \`renew_period_ms\` of
      RenewDelegationToken, and MUST then give the token an expiry in the future.`,
    why: 'The Admin client sends −1 unless its user names a time.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-055': must({
    title: 'DescribeDelegationToken lists the tokens of the named users',
    text: `With a list of owners DescribeDelegationToken MUST list the visible tokens that one of them owns, and MUST NOT list
      a token of which none of them is owner, requester or renewer.`,
    why: 'A service that renews tokens for many users asks for those of one.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [`${APIS}#handleDescribeTokensRequest`, 'KIP-48'],
  }),
  'AUN-056': must({
    title: 'The permissions Describe and DescribeTokens show the delegation tokens of other users',
    text: `DescribeDelegationToken MUST eventually list a token for a user with Describe on this token or with
      DescribeTokens on its owner. These permissions MUST NOT show other tokens, and MUST NOT allow a renewal.`,
    why: 'An operator lists the tokens of a user without being a super user.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [`${APIS}#handleDescribeTokensRequest`, 'KIP-373'],
  }),
  'AUN-057': must({
    title: 'A renewer must be a user, and an unknown secret is rejected',
    text: `An Apache broker MUST answer CreateDelegationToken with INVALID_PRINCIPAL_TYPE (67) if a renewer has a type
      other than \`User\`. It MUST answer RenewDelegationToken and ExpireDelegationToken with DELEGATION_TOKEN_NOT_FOUND (62)
      for a secret that no token has.`,
    why: 'Only users log in, and only the whole secret names a token.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-058': must({
    title: 'The users of PLAIN are the options user_NAME of its login module',
    text: `An Apache broker MUST take the users of PLAIN from the options \`user_NAME\` in the \`sasl.jaas.config\` of this
      listener and mechanism, and from no other option and no comment. A value is a word, or a string in double or single
      quotes.`,
    why: 'Passwords have blanks, semicolons and quotes.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [JAAS, `${SECURITY}/plain/internals/PlainServerCallbackHandler.java`],
  }),
  'AUN-059': must({
    title: 'The login module sets the rules for unsigned tokens',
    text: `An Apache broker MUST follow the options \`unsecuredValidatorPrincipalClaimName\`,
      \`unsecuredValidatorScopeClaimName\`, \`unsecuredValidatorRequiredScope\` and
      \`unsecuredValidatorAllowableClockSkewMs\`. A token that lacks a required scope MUST get the status
      \`insufficient_scope\`, and one that expires before its issue time \`invalid_token\`.`,
    why: 'Tests of applications use the claims of their own identity provider.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [UNSIGNED, 'KIP-255'],
  }),
  'AUN-060': must({
    title: 'Each mechanism can have its own session lifetime',
    text: `An Apache broker MUST state as the lifetime of a session the \`connections.max.reauth.ms\` with the prefix of its
      listener and mechanism, or else the one without a prefix. It MUST state the time that a bearer token or delegation
      token has left if that is shorter, or if the setting is 0.`,
    why: 'Passwords and tokens are revoked in different ways.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: since39,
    seenBy: ['wire', 'time'],
    source: [SERVER, 'KIP-368'],
  }),
  'AUN-061': must({
    title: 'The delegation.token settings limit the lifetime of a token',
    text: `With \`delegation.token.secret.key\` an Apache broker MUST create tokens. It MUST limit the lifetime of a
      token to \`delegation.token.max.lifetime.ms\`, and its first expiry and each renewal to
      \`delegation.token.expiry.time.ms\`. A time of 0 or less in a request MUST give these limits. A token that has
      expired MUST eventually become unknown, through a check that runs every
      \`delegation.token.expiry.check.interval.ms\`.`,
    why: 'The operator decides how long a stolen token is of use.',
    profile: 'apache',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.9' },
    seenBy: ['wire', 'time'],
    source: [TOKENS, 'KIP-48'],
  }),
  'AUN-062': must({
    title: 'The delay after a failed login and the frame limit before a login are configurable',
    text: `An Apache broker MUST NOT answer a wrong password before \`connection.failed.authentication.delay.ms\` have passed.
      Before the login it MUST read a frame of exactly \`sasl.server.max.receive.size\` bytes.`,
    why: 'The delay slows down the guessing of passwords.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: since3,
    seenBy: ['wire', 'time'],
    source: [SERVER, 'KIP-306'],
  }),
  'AUN-063': must({
    title: 'A broker does not start with a login module that it cannot use',
    text: `An Apache broker MUST refuse to start if the \`sasl.jaas.config\` of an enabled mechanism is malformed, or if its
      login module or its \`sasl.server.callback.handler.class\` does not exist.`,
    why: 'Otherwise it would let in users that the operator did not intend.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'lifecycle'],
    source: [JAAS, `${NETWORK_PACKAGE}/SaslChannelBuilder.java#configure`],
  }),
  'AUN-064': must({
    title: 'A token for another owner names its requester',
    text: `CreateDelegationToken from version 3 on MUST name the client as the requester. DescribeDelegationToken MUST
      eventually list the token for this requester, from version 3 on with its owner and its requester.`,
    why: 'A service that acts for many users finds the tokens that it has made.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'fault',
    applies: tokens,
    seenBy: ['wire'],
    source: [TOKENS, 'KIP-373'],
  }),
  'AUN-065': must({
    title: 'After a SCRAM or OAUTHBEARER login, the ACLs of the user apply',
    text: `After a login with SCRAM or OAUTHBEARER the broker MUST decide the requests of the connection by the ACLs of this
      user.`,
    why: 'A user keeps its permissions when it changes the mechanism.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SECURITY}/authenticator/DefaultKafkaPrincipalBuilder.java`, 'KIP-84', 'KIP-255'],
  }),
});
