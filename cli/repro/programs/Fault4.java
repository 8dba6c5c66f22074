import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets 0 to 9 are only in the remote tier, in two segments. Record 1 has the timestamp of record 7,
 * and is deleted. A client then looks up that timestamp. In the control all timestamps rise.
 */
public class Fault4 {
    public static void main(String[] args) {
        Comparison.run("offset 7", isControl -> {
            try (Brokers brokers = new Brokers(DirectoryTier.settings())) {
                TopicPartition partition = brokers.createTopic(Map.of(0, List.of(3)),
                    Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.bytes", "1048576"));
                long start = System.currentTimeMillis();
                try (var producer = brokers.producer(Map.of())) {
                    for (int offset = 0; offset < 12; offset++) {
                        long timestamp = start + (offset == 1 && !isControl ? 7 : offset);
                        producer.send(new ProducerRecord<>(partition.topic(), 0, timestamp, "key", new byte[200_000])).get();
                    }
                }
                Brokers.await("local retention", () -> brokers.offset(partition, OffsetSpec.earliestLocal()) == 10);

                brokers.admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3))).all().get();

                return "offset " + brokers.offset(partition, OffsetSpec.forTimestamp(start + 7));
            }
        });
    }
}
