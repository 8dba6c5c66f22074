/**
 * A client for the fault rounds (`script.ts`). It calls InitProducerId twice for one transactional id, which
 * fences the first producer. After each fault that producer tries to get a new epoch with its old one, which
 * no coordinator may allow.
 *
 * It has no transactions, because Apache Kafka aborts an open one before it compares the epoch.
 */
import { TransactionalProducer } from '../../../testkit/producers/transactional-producer.ts';
import type { RoundSession } from '../session.ts';
import { acceptance, type Question, question, type Script, type ScriptKind } from './script.ts';

/** From this version on, InitProducerId can name a producer id and an epoch. */
const firstWithEpoch = 3;

function fencedProducer(session: RoundSession, key: string): Script {
  const at = { keyType: 'transaction', key } as const;
  const { client } = session.context;
  const version = client.version('InitProducerId', 4);
  const producer = new TransactionalProducer(client, key, {});
  const questions: Question[] = [];

  const fence = async (node: number): Promise<boolean> => {
    const fenced = await session.succeed(node, producer.initRequest(version));
    if (!fenced || !(await session.succeed(node, producer.initRequest(version)))) return false;
    if (version < firstWithEpoch) return true;

    const what = 'InitProducerId with the epoch of a fenced producer';
    const request = producer.initRequest(version, fenced);
    questions.push(
      question({
        requirement: 'TXN-014',
        what,
        at,
        request,
        read: acceptance,
        expected: 'refused',
        isFencedWrite: true,
      }),
    );
    return true;
  };
  return { steps: [{ at, send: fence, growsOld: true }], questions: () => questions };
}

export const fencedProducers: ScriptKind = {
  name: 'fenced producers',
  needs: 'transactions',
  clients: 1,
  newClient: (session, newName) => () => fencedProducer(session, newName()),
};
