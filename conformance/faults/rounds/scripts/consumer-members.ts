/**
 * The script of a member of a group with the consumer protocol (KIP-848): it joins, and leaves. A new
 * coordinator must accept its heartbeats in between.
 *
 * The member takes one step in each round of faults. After it come its *questions*: requests whose right
 * answer it knows (`script.ts`).
 */
import { FENCED_MEMBER_EPOCH, NONE } from '../../../../spec/protocol/generated/error-codes.ts';
import { digest } from '../../../driver/chance.ts';
import type { Request, RequestOf } from '../../../wire/messages.ts';
import type { RoundSession } from '../session.ts';
import { outcome, type Question, question, type Script, type ScriptKind, type ScriptStep } from './script.ts';

/** The length of a uuid as Kafka writes it. */
const memberIdLength = 22;
const defaultSessionMs = 45_000;
const assumption = `, whose session timeout is assumed to be ${defaultSessionMs / 1000} s or more`;

class ConsumerMembership implements Script {
  readonly steps: readonly ScriptStep[];
  /**
   * After so long without a heartbeat the member starts anew. This is well below the session timeout, which a
   * client cannot choose.
   */
  readonly expiresAfterMs: number;
  readonly #session: RoundSession;
  readonly #at: { readonly keyType: 'group'; readonly key: string };
  #memberId: string;
  /** The member epoch, which is positive while it is a member. */
  #epoch = 0;
  /** The heartbeats since the last answered one. Each may have raised the epoch. */
  #openHeartbeats = 0;

  constructor(session: RoundSession, key: string) {
    const at = { keyType: 'group', key } as const;
    this.#session = session;
    this.#at = at;
    this.expiresAfterMs = (2 / 3) * (session.consumerSessionMs ?? defaultSessionMs);
    this.#memberId = digest(key).slice(0, memberIdLength);

    const joining = {
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: [session.partition.topic],
      topicPartitions: [],
    };
    this.steps = [
      { at, send: (node) => this.#send(node, joining), growsOld: true },
      { at, send: (node) => this.#send(node, { memberEpoch: -1 }) },
    ];
  }

  questions(): Question[] {
    if (this.#epoch <= 0) return [];
    const mayHaveMissedEpoch = this.#openHeartbeats++ > 0;

    const heartbeat = question({
      requirement: 'GUA-033',
      withoutFault: 'PIPE-011',
      what: `the heartbeat of a member with the consumer protocol${this.#session.consumerSessionMs ? '' : assumption}`,
      at: this.#at,
      request: this.#request({ topicPartitions: [] }),
      read: (response) => {
        this.#openHeartbeats = 0;
        if (response.errorCode === NONE) this.#epoch = Math.max(this.#epoch, response.memberEpoch);
        // A heartbeat whose response was lost may have raised the epoch. FENCED_MEMBER_EPOCH is then right,
        // and the question has no answer.
        if (response.errorCode !== FENCED_MEMBER_EPOCH || !mayHaveMissedEpoch) return outcome(response);

        this.#epoch = 0;
        return undefined;
      },
      expected: 'accepted',
    });
    return [heartbeat];
  }

  #request(fields: RequestOf<'ConsumerGroupHeartbeat'>): Request<'ConsumerGroupHeartbeat'> {
    const version = this.#session.context.client.version('ConsumerGroupHeartbeat', 1);
    const member = { groupId: this.#at.key, memberId: this.#memberId, memberEpoch: this.#epoch };
    return ['ConsumerGroupHeartbeat', version, { ...member, ...fields }];
  }

  /** Sends a heartbeat, adopts the id and the epoch of its response, and returns whether it has succeeded. */
  async #send(node: number, fields: RequestOf<'ConsumerGroupHeartbeat'>): Promise<boolean> {
    const response = await this.#session.succeed(node, this.#request(fields));
    if (!response) return false;

    this.#memberId = response.memberId || this.#memberId;
    this.#epoch = fields.memberEpoch ?? response.memberEpoch;
    return true;
  }
}

export const consumerMembers: ScriptKind = {
  name: 'members with the consumer protocol',
  needs: 'commits',
  apis: { ConsumerGroupHeartbeat: 1 },
  newClient: (session, newName) => () => new ConsumerMembership(session, newName()),
};
