/**
 * A small Java program that makes a broker load the classes of its usual requests, for the class data
 * archive.
 *
 * Errors  none: after a failure the archive has fewer classes.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { ManagedProcess } from '../common/processes.ts';
import type { Toolchain } from './toolchain.ts';

const timeoutMs = 60_000;

const source = `import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

public final class WarmUp {
    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of(
            "bootstrap.servers", args[0], "group.id", "group", "transactional.id", "producer",
            "isolation.level", "read_committed", "auto.offset.reset", "earliest");
        var topics = List.of("kept", "deleted");
        var partition = new TopicPartition("kept", 0);
        var settings = Map.of("cleanup.policy", "compact,delete", "segment.ms", "1");
        try (var admin = Admin.create(config);
             var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
             var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            for (var topic : topics)
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings))).all().get();
            producer.initTransactions();
            for (int i = 0; i < 4; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("kept", "key", "value")).get();
                producer.sendOffsetsToTransaction(Map.of(partition, new OffsetAndMetadata(0)), consumer.groupMetadata());
                if (i % 2 == 0) producer.abortTransaction();
                else producer.commitTransaction();
            }
            consumer.subscribe(topics);
            while (consumer.poll(Duration.ofMillis(100)).isEmpty()) continue;
            consumer.commitSync();
            consumer.offsetsForTimes(Map.of(partition, 1L));
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, "kept");
            var change = new AlterConfigOp(new ConfigEntry("retention.ms", "600000"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(resource, List.of(change))).all().get();
            admin.describeConfigs(List.of(resource)).all().get();
            admin.describeConsumerGroups(List.of("group")).all().get();
            admin.describeCluster().nodes().get();
            admin.createPartitions(Map.of("kept", NewPartitions.increaseTo(2))).all().get();
            admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1))).all().get();
            admin.deleteTopics(List.of("deleted")).all().get();
        }
    }
}
`;

export async function runWarmUpClients(
  { java, classPath }: Toolchain,
  directory: string,
  { host, port }: NodeAddress,
): Promise<void> {
  writeFileSync(join(directory, 'WarmUp.java'), source);
  const args = ['-XX:TieredStopAtLevel=1', '-cp', classPath, 'WarmUp.java', `${host}:${port}`];
  const clients = new ManagedProcess(java, args, { cwd: directory });
  clients.keepStdout();
  const timer = setTimeout(() => void clients.stop('kill', 0), timeoutMs);
  await clients.exited;
  clearTimeout(timer);
}
