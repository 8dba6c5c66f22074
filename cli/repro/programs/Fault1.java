import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * A transaction begins in the remote tier, and is aborted in the local log. The partition then moves to
 * another broker, and a read_committed consumer reads it. The control does not move the partition.
 */
public class Fault1 {
    public static void main(String[] args) {
        Comparison.run("[plain]", isControl -> {
            try (Brokers brokers = new Brokers(DirectoryTier.settings())) {
                TopicPartition partition = brokers.createTopic(Map.of(0, List.of(3)),
                    Map.of("remote.storage.enable", "true", "local.retention.bytes", "1", "segment.bytes", "1048576"));
                try (var producer = brokers.producer(Map.of("transactional.id", "writer"))) {
                    producer.initTransactions();
                    producer.beginTransaction();
                    // Five records fill a segment.
                    for (int i = 0; i < 7; i++) producer.send(Brokers.record(partition, "aborted-" + i, 200_000)).get();
                    producer.abortTransaction();
                }
                brokers.write(partition, "plain");
                Brokers.await("the first segment to be only remote", () -> brokers.offset(partition, OffsetSpec.earliestLocal()) == 5);

                if (!isControl) {
                    brokers.start(1);
                    brokers.reassign(partition, 1);
                }

                Brokers.await("the last record", () -> brokers.read(partition).contains("plain"));
                return brokers.read(partition);
            }
        });
    }
}
