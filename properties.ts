/**
 * `kafka-tck/properties`: fast-check arbitraries for Kafka's data, and the models of the kit as properties of
 * a library.
 */
export { checkModel, type ModelOptions } from './cli/check-model.ts';
export { messageArbitrary } from './conformance/properties/arbitraries/messages.ts';
export {
  batchArbitrary,
  type GeneratedBatch,
  type GeneratedRecord,
  recordArbitrary,
} from './conformance/properties/arbitraries/records.ts';
