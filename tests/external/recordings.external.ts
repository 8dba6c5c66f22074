/**
 * Records what the nodes of Apache Kafka 4.3.1 and of the reference say to each other, and compares it.
 *
 * Shape   part of `npm run test:external`: the last line on standard error is the verdict, with the exit
 *         codes of `npm run recordings`.
 */
import '../../tools/recordings.ts';
