import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic with a retention of 1 ms is deleted, and created again without settings. After a clean restart its
 * broker applies the old retention to the new topic. In the control the deleted topic had no settings.
 */
public class Fault36 {
    static final Map<Integer, List<Integer>> ON_BROKER_1 = Map.of(0, List.of(1));
    static final Map<String, String> SHORT_RETENTION = Map.of("retention.ms", "1");

    public static void main(String[] args) {
        Comparison.run("[a, b, c]", isControl -> {
            try (Brokers brokers = new Brokers(Map.of("log.retention.check.interval.ms", "200", "log.initial.task.delay.ms", "0"))) {
                brokers.start(1);
                String topic = brokers.createTopic(ON_BROKER_1, isControl ? Map.of() : SHORT_RETENTION).topic();
                brokers.admin.deleteTopics(List.of(topic)).all().get();
                TopicPartition partition = brokers.createTopic(ON_BROKER_1, Map.of());
                brokers.write(partition, "a", "b", "c");

                brokers.stop(1);
                brokers.start(1);
                awaitRetentionChecks(brokers);
                return brokers.read(partition);
            }
        });
    }

    /** Returns when broker 1 has twice deleted a record of another topic, so that one whole check has run. */
    static void awaitRetentionChecks(Brokers brokers) throws Exception {
        TopicPartition other = new TopicPartition("other", 0);
        brokers.admin.createTopics(List.of(new NewTopic(other.topic(), ON_BROKER_1).configs(SHORT_RETENTION))).all().get();
        for (int written : List.of(1, 2)) {
            brokers.write(other, "expired");
            Brokers.await("a retention check", () -> brokers.offset(other, OffsetSpec.earliest()) == written);
        }
    }
}
