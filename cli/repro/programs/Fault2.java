import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/**
 * A topic with unlimited retention is tiered, its tiering is turned off, and then turned on again with a
 * small local retention. In the control the topic is tiered for the first time.
 */
public class Fault2 {
    public static void main(String[] args) {
        Comparison.run("[a, b, c, d]", isControl -> {
            Map<String, String> tier = DirectoryTier.settings();
            try (Brokers brokers = new Brokers(tier)) {
                TopicPartition partition = brokers.createTopic(Map.of(0, List.of(3)),
                    Map.of("retention.ms", "-1", "segment.bytes", "1048576"));
                try (var producer = brokers.producer(Map.of())) {
                    // Each record gets a segment of its own.
                    for (String key : List.of("a", "b", "c", "d")) producer.send(Brokers.record(partition, key, 600_000)).get();
                }

                if (!isControl) {
                    brokers.configure(partition, Map.of("remote.storage.enable", "true"));
                    Brokers.await("the uploads", () -> brokers.offset(partition, OffsetSpec.latestTiered()) == 2);
                    brokers.configure(partition, Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true"));
                    Brokers.await("the deletion of the copies", () -> !hasSegments(Path.of(tier.get("rsm.config.root"))));
                }

                brokers.configure(partition, Map.of("remote.storage.enable", "true", "local.retention.bytes", "1"));
                Brokers.await("local retention", () -> brokers.offset(partition, OffsetSpec.earliestLocal()) == 3);
                return brokers.read(partition);
            }
        });
    }

    static boolean hasSegments(Path tier) throws Exception {
        try (var files = Files.list(tier)) {
            return files.anyMatch(Files::isDirectory);
        }
    }
}
