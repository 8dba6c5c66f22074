import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * A reassignment removes the replica on broker 2, which then counts as an eligible leader replica. Records
 * are written, and the partition is assigned to broker 2 again. No broker crashes, and no election is
 * unclean. In the control the removed replica was on broker 3.
 */
public class Fault33 {
    public static void main(String[] args) {
        Comparison.run("[a, b, c, last]", isControl -> {
            try (Brokers brokers = new Brokers(Map.of())) {
                brokers.start(1);
                brokers.start(2);
                // The controller limits the minimum of each partition by the replicas of partition 0.
                String topic = brokers.createTopic(Map.of(0, List.of(3, 1), 1, List.of(1, isControl ? 3 : 2)),
                    Map.of("min.insync.replicas", "2")).topic();
                TopicPartition partition = new TopicPartition(topic, 1);
                brokers.reassign(partition, 1);
                brokers.write(partition, "a", "b", "c");

                brokers.stop(2);
                brokers.reassign(partition, 1, 2);
                brokers.stop(1);
                brokers.start(2);
                brokers.start(1);

                Brokers.await("both replicas to be in sync", () -> brokers.describe(partition).isr().size() == 2);
                brokers.write(partition, "last");
                return brokers.read(partition);
            }
        });
    }
}
