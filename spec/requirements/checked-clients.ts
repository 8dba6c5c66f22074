/**
 * The end of a reason which says that clients do not depend on a rule. Use it only if the laxest brokers of
 * tests/laxest-broker break the rule in responses that these clients get.
 */
export const checkedClients = `This was checked with the Java client, librdkafka, franz-go, Sarama, kafka-go, kafkajs,
  @platformatic/kafka, kafka-python, aiokafka, Kafka Streams, Kafka Connect and Flink.`;
