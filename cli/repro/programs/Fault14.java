import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * A producer commits a transaction while its partition has no leader. It then aborts a second transaction and
 * commits a third. In the control the leader has returned before the first commit.
 */
public class Fault14 {
    public static void main(String[] args) {
        Comparison.run("[first, third]", isControl -> {
            try (Brokers brokers = new Brokers(Map.of()); var producer = brokers.producer(Map.of("transactional.id", "writer"))) {
                // Node 3 is still alone, so it becomes the transaction coordinator.
                producer.initTransactions();
                brokers.start(1);
                TopicPartition partition = brokers.createTopic(Map.of(0, List.of(1)), Map.of());

                producer.beginTransaction();
                producer.send(Brokers.record(partition, "first", 0)).get();
                brokers.stop(1);
                Brokers.await("the loss of the leader", () -> brokers.leader(partition) == -1);
                if (!isControl) producer.commitTransaction();
                brokers.start(1);
                Brokers.await("the leader", () -> brokers.leader(partition) == 1);
                if (isControl) producer.commitTransaction();

                producer.beginTransaction();
                producer.send(Brokers.record(partition, "second", 0)).get();
                producer.abortTransaction();
                producer.beginTransaction();
                producer.send(Brokers.record(partition, "third", 0)).get();
                producer.commitTransaction();

                Brokers.await("the last commit", () -> brokers.read(partition).contains("third"));
                return brokers.read(partition);
            }
        });
    }
}
