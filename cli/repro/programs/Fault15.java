import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The follower stops, and then the disk of the leader fails. The leader restarts cleanly without that disk,
 * before the follower returns. In the control the restart counts as unclean.
 */
public class Fault15 {
    public static void main(String[] args) {
        Comparison.run("[a, b, c, last]", isControl -> {
            try (Brokers brokers = new Brokers(Map.of("replica.high.watermark.checkpoint.interval.ms", "200"))) {
                List<Path> disks = List.of(brokers.directory.resolve("1/disk-a"), brokers.directory.resolve("1/disk-b"));
                brokers.start(1, disks);
                brokers.start(2);
                TopicPartition partition = brokers.createTopic(Map.of(0, List.of(1, 2)), Map.of("min.insync.replicas", "2"));
                brokers.write(partition, "a", "b", "c");
                brokers.stop(2);

                int failing = Files.exists(disks.get(0).resolve(partition.toString())) ? 0 : 1;
                Files.move(disks.get(failing), brokers.directory.resolve("failed-disk"));
                Files.createFile(disks.get(failing));
                Brokers.await("the loss of the leader", () -> brokers.leader(partition) == -1);

                Path remaining = disks.get(1 - failing);
                brokers.stop(1);
                // After a disk has failed, only the end of the process would release this lock.
                Files.deleteIfExists(remaining.resolve(".lock"));
                if (isControl) Files.delete(remaining.resolve(".kafka_cleanshutdown"));
                brokers.start(1, List.of(remaining));
                brokers.start(2);

                Brokers.await("both replicas to be in sync", () -> brokers.describe(partition).isr().size() == 2);
                brokers.write(partition, "last");
                return brokers.read(partition);
            }
        });
    }
}
