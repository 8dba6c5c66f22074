/**
 * `kafka-tck/fixtures`: messages that Apache Kafka has encoded, and the runner's codec. It does not load the
 * reference broker.
 */
export { decode, encode, type MessageName, type MessageValue } from './conformance/wire/typed-codec.ts';
export { type Fixture, fixtures } from './conformance/wire/typed-fixtures.ts';
