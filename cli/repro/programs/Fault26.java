import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import kafka.server.BrokerServer;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;

/**
 * The leader learns late that min.insync.replicas was raised to 2. Meanwhile its follower leaves the ISR, and
 * a record is written with acks=all. The leader then stops, and the follower is elected as an eligible leader
 * replica. In the control the leader learns of the new minimum at once.
 */
public class Fault26 {
    static final String SAFE = "the second record is refused or kept";

    public static void main(String[] args) {
        Comparison.run(SAFE, isControl -> {
            try (Brokers brokers = new Brokers(Map.of("replica.lag.time.max.ms", "2000"))) {
                brokers.start(1);
                brokers.start(2);
                TopicPartition partition = brokers.createTopic(Map.of(0, List.of(1, 2)), Map.of("min.insync.replicas", "1"));
                brokers.write(partition, "first");

                CompletableFuture<Void> resume = new CompletableFuture<>();
                if (!isControl) pauseMetadata(brokerOf(brokers.running.get(1)), resume);
                brokers.configure(partition, Map.of("min.insync.replicas", "2"));

                // The follower stops fetching, as if it were cut off. It leaves the ISR once it lacks a
                // record.
                brokerOf(brokers.running.get(2)).replicaManager().replicaFetcherManager().closeAllFetchers();
                try (var producer = brokers.producer(Map.of("acks", "1"))) {
                    producer.send(Brokers.record(partition, "not replicated", 0)).get();
                }
                var leader = brokerOf(brokers.running.get(1)).replicaManager().getPartitionOrException(partition);
                Brokers.await("the follower to leave the ISR", () -> leader.inSyncReplicaIds().size() == 1);

                try (var producer = brokers.producer(Map.of("acks", "all", "enable.idempotence", "false", "retries", "0"))) {
                    producer.send(Brokers.record(partition, "second", 0)).get();
                } catch (ExecutionException error) {
                    if (error.getCause() instanceof NotEnoughReplicasException) return SAFE;
                    throw error;
                } finally {
                    resume.complete(null);
                }

                brokers.stop(1);
                Brokers.await("the election", () -> brokers.leader(partition) == 2);
                brokers.start(1);
                Brokers.await("both replicas to be in sync", () -> brokers.describe(partition).isr().size() == 2);
                brokers.write(partition, "last");
                List<String> keys = brokers.read(partition);
                return keys.contains("second") ? SAFE : "the second record was acknowledged, and the log has " + keys;
            }
        });
    }

    /**
     * Keeps the broker from applying metadata, as a slow connection to the controller would. Its heartbeats
     * go on.
     */
    static void pauseMetadata(BrokerServer broker, CompletableFuture<Void> resume) {
        CompletableFuture<Void> paused = new CompletableFuture<>();
        broker.sharedServer().loader().installPublishers(List.of(new MetadataPublisher() {
            @Override
            public String name() {
                return "pause";
            }

            @Override
            public void onMetadataUpdate(MetadataDelta delta, MetadataImage image, LoaderManifest manifest) {
                paused.complete(null);
                resume.join();
            }
        }));
        paused.join();
    }

    static BrokerServer brokerOf(KafkaRaftServer server) throws Exception {
        Field broker = KafkaRaftServer.class.getDeclaredField("broker");
        broker.setAccessible(true);
        return (BrokerServer) ((scala.Option<?>) broker.get(server)).get();
    }
}
