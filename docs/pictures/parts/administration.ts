/** Pictures of the chapters on topics and their configuration. */
import { cells, logs } from '../drawing/logs.ts';
import { sequence } from '../drawing/sequence.ts';
import type { Picture } from '../drawing/svg.ts';

export const administration: Readonly<Record<string, Picture>> = {
  topics: {
    title:
      'A broker forwards CreateTopics to the controller, and the brokers learn of the topic from the metadata log',
    drawing: sequence(
      ['client', 'broker 1', 'controller', 'broker 2'],
      [
        ['client', 'broker 1', 'CreateTopics: orders'],
        ['broker 1', 'controller', 'the same, in an Envelope'],
        ['controller', 'controller', 'chooses id and replicas, commits the records'],
        ['controller', 'broker 1', 'error 0', 'response'],
        ['broker 1', 'client', 'error 0', 'response'],
        'each broker fetches the metadata log',
        ['controller', 'broker 1', 'topic and partitions', 'response'],
        ['controller', 'broker 2', 'topic and partitions', 'response'],
        'each broker creates the logs of its replicas',
      ],
    ),
  },
  config: {
    title: 'Of five places that can set the retention time, the first one with a value applies',
    drawing: logs({
      head: ['', 'topic', 'this broker', 'all brokers', 'file', 'default'],
      rows: [
        [
          'orders',
          ...cells('green', '1 hour'),
          ...cells('absent', ''),
          ...cells('plain', '1 day', '3 days', '7 days'),
        ],
        [
          'payments',
          ...cells('absent', '', ''),
          ...cells('green', '1 day'),
          ...cells('plain', '3 days', '7 days'),
        ],
      ],
    }),
    legend: { green: 'applies', plain: 'overridden', absent: 'not set' },
  },
  authorization: {
    title:
      'A broker decides a Produce by its own copy of the ACLs, and forwards CreateTopics with the principal of the client',
    drawing: sequence(
      ['User:ann', 'broker', 'controller'],
      [
        ['User:ann', 'broker', 'Produce to shop-orders, shop-audit'],
        ['broker', 'broker', 'Write is denied on shop-audit'],
        ['broker', 'User:ann', 'offset 0, TOPIC_AUTHORIZATION_FAILED', 'response'],
        ['User:ann', 'broker', 'CreateTopics shop-returns'],
        ['broker', 'controller', 'Envelope for User:ann'],
        'The broker needs ClusterAction, and User:ann needs Create',
        ['controller', 'broker', 'created', 'response'],
        ['broker', 'User:ann', 'created, without its settings', 'response'],
      ],
    ),
  },
};
