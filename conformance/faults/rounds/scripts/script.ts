/**
 * A *script* is the list of requests that one client sends, one step in each round: for example join a group,
 * rebalance, and leave. After each step it has *questions*: requests that change nothing, and whose right
 * answer it knows. They show whether the state has survived the fault in between.
 *
 * A step without a clear success may take effect at any later time. Its client then begins the script again,
 * with new names or a new epoch, so a script never has to consider a late request.
 */
import { errorName } from '../../../../spec/protocol/errors.ts';
import type { RequirementId } from '../../../../spec/requirements/index.ts';
import { firstErrorOf } from '../../../driver/responses/wrong-response.ts';
import type { Partition } from '../../../testkit/cluster/partition-requests.ts';
import type { Api, Request, ResponseOf } from '../../../wire/messages.ts';
import type { Tree } from '../../../wire/tree.ts';
import type { RoundSession } from '../session.ts';

/** Who answers a request: the leader of a partition, a coordinator, the controller, or each broker. */
export type Role =
  Partition | { readonly keyType: 'group' | 'transaction'; readonly key: string } | 'controller' | 'broker';

export interface ScriptStep {
  readonly at: Role;
  /** Returns a truthy value if the node has acknowledged the step. */
  send(node: number): Promise<unknown>;
  /** The step is skipped unless the subject has each of these APIs, in this version or an older one. */
  readonly apis?: Readonly<Record<string, number>>;
  /** A further client stops after this step, so that its state gets older than any snapshot. */
  readonly growsOld?: true;
}

/** A request that changes nothing on a correct cluster, with its right answer. */
export interface Question<Name extends Api = Api> {
  readonly requirement: RequirementId;
  /** The requirement that applies before the first fault, if it is another one. */
  readonly withoutFault?: RequirementId;
  /** What it asks about, as a noun phrase that is the same for all clients. */
  readonly what: string;
  readonly at: Role;
  readonly request: Request<Name>;
  /**
   * Extracts the answer. Unless the question is for each broker, it gets no response with a retriable error.
   */
  read(response: ResponseOf<Name>): unknown;
  readonly expected: unknown;
  /** The cluster may acknowledge the step before this answer is right; `briefly` means a few seconds. */
  readonly mayLag?: true | 'briefly';
  /** It must be refused, and a node has to store it to accept it. So no old state explains a success. */
  readonly isFencedWrite?: true;
}

/** Infers the type of the response from the request. */
export const question = <Name extends Api>(asked: Question<Name>): Question => asked as unknown as Question;

/** Reads a response as `accepted`, or as a refusal with its error. */
export function outcome(response: object): string {
  const code = firstErrorOf(response as Tree);
  return code ? `refused with ${errorName(Number(code)) ?? code}` : 'accepted';
}

/** Reads a response as `accepted` or `refused`. Other cases check the exact error code. */
export const acceptance = (response: object): string =>
  firstErrorOf(response as Tree) ? 'refused' : 'accepted';

export interface Script {
  readonly steps: readonly ScriptStep[];
  /** Returns the questions about the state that the steps so far have made. */
  questions(): Question[];
  /** Without a request for so long, the cluster may drop the state. */
  readonly expiresAfterMs?: number;
}

export interface ScriptKind {
  /** The name of its clients, as a plural noun, for the result of a case that has left the kind out. */
  readonly name: string;
  /** The feature that must have worked before the first fault. */
  readonly needs?: 'commits' | 'producers' | 'transactions';
  readonly apis?: ScriptStep['apis'];
  /** The kind is left out on the releases of Apache Kafka that have this bug. */
  readonly knownBug?: `FAULT-${number}`;
  /** The number of clients that go on stepping. By default each step has one. */
  readonly clients?: number;
  /** Makes a client, as the function that begins its script. `newName` returns an unused name. */
  newClient(session: RoundSession, newName: () => string): () => Script;
}

/** What a script has shown when it ran without a fault. It outlives a new start of the rounds. */
export interface WarmUp {
  /** Whether the subject has failed to serve a step. */
  hasFailed: boolean;
  /** The questions that were answered wrongly. */
  readonly skipped: Set<string>;
}

export type WarmUps = Map<ScriptKind, WarmUp>;
