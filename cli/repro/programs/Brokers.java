import java.io.OutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.common.utils.Time;

/**
 * A cluster in this JVM, with its files below the current directory. Node 3 is the controller and a broker,
 * and always runs. Other ids are brokers. Only intervals and the sizes of internal topics differ from the
 * defaults.
 */
public class Brokers implements AutoCloseable {
    public final Path directory = Files.createTempDirectory(Files.createDirectories(Path.of("data")), "cluster").toAbsolutePath();
    public final Map<Integer, KafkaRaftServer> running = new TreeMap<>();
    public final Admin admin;
    private final String clusterId = Uuid.randomUuid().toString();
    private final Map<String, String> common;
    private final String bootstrap = freeAddress();
    private final String controller = freeAddress();

    public Brokers(Map<String, String> settings) throws Exception {
        common = settings;
        start(3);
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
    }

    public void start(int id) throws Exception {
        start(id, List.of(directory.resolve(id + "/logs")));
    }

    /** Starts a node with these log directories, and returns when it is unfenced. */
    public void start(int id, List<Path> logDirs) throws Exception {
        String metadataDir = directory.resolve(id + "/metadata").toString();
        List<String> dirs = logDirs.stream().map(Path::toString).toList();
        if (!Files.exists(Path.of(metadataDir))) {
            new org.apache.kafka.metadata.storage.Formatter().setPrintStream(new PrintStream(OutputStream.nullOutputStream()))
                .setClusterId(clusterId).setNodeId(id).setControllerListenerName("CONTROLLER")
                .setDirectories(dirs).addDirectory(metadataDir).setMetadataLogDirectory(metadataDir).run();
        }

        Properties config = new Properties();
        config.put("node.id", String.valueOf(id));
        config.put("process.roles", id == 3 ? "broker,controller" : "broker");
        config.put("listeners", "PLAINTEXT://" + (id == 3 ? bootstrap + ",CONTROLLER://" + controller : freeAddress()));
        config.put("controller.listener.names", "CONTROLLER");
        config.put("controller.quorum.voters", "3@" + controller);
        config.put("log.dirs", String.join(",", dirs));
        config.put("metadata.log.dir", metadataDir);
        config.put("broker.heartbeat.interval.ms", "100");
        config.put("broker.session.timeout.ms", "3000");
        config.put("log.cleaner.dedupe.buffer.size", "2000000");
        config.put("transaction.state.log.num.partitions", "1");
        config.put("transaction.state.log.replication.factor", "1");
        config.put("transaction.state.log.min.isr", "1");
        config.putAll(common);

        KafkaRaftServer server = new KafkaRaftServer(KafkaConfig.fromProps(config, false), Time.SYSTEM);
        server.startup();
        running.put(id, server);
    }

    /** Stops a broker with a controlled shutdown. */
    public void stop(int id) {
        KafkaRaftServer server = running.remove(id);
        server.shutdown();
        server.awaitShutdown();
    }

    /** Creates a topic with these replicas for each partition, and returns its first partition. */
    public TopicPartition createTopic(Map<Integer, List<Integer>> replicas, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic("topic", replicas).configs(settings))).all().get();
        TopicPartition first = new TopicPartition("topic", 0);
        await("the topic", () -> offset(first, OffsetSpec.latest()) == 0);
        return first;
    }

    public void configure(TopicPartition partition, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = new ArrayList<>();
        settings.forEach((name, value) -> changes.add(new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET)));
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()), changes)).all().get();
    }

    /** Starts a reassignment, and waits until the partition has these replicas, which need not be in sync. */
    public void reassign(TopicPartition partition, Integer... replicas) throws Exception {
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(replicas))))).all().get();
        await("the reassignment", () -> describe(partition).replicas().stream().map(Node::id).toList().equals(List.of(replicas)));
    }

    public TopicPartitionInfo describe(TopicPartition partition) throws Exception {
        return admin.describeTopics(List.of(partition.topic())).allTopicNames().get()
            .get(partition.topic()).partitions().get(partition.partition());
    }

    /** Returns the id of the leader, or -1. */
    public int leader(TopicPartition partition) throws Exception {
        Node leader = describe(partition).leader();
        return leader == null ? -1 : leader.id();
    }

    public long offset(TopicPartition partition, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(partition, which)).partitionResult(partition).get().offset();
    }

    /** Returns a producer, which has acks=all by default. */
    public KafkaProducer<String, byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(config, new StringSerializer(), new ByteArraySerializer());
    }

    /** Writes a record for each key, and waits for its acknowledgement. */
    public void write(TopicPartition partition, String... keys) throws Exception {
        try (var producer = producer(Map.of())) {
            for (String key : keys) producer.send(record(partition, key, 0)).get();
        }
    }

    public static ProducerRecord<String, byte[]> record(TopicPartition partition, String key, int valueBytes) {
        return new ProducerRecord<>(partition.topic(), partition.partition(), key, new byte[valueBytes]);
    }

    /**
     * Returns the keys that a read_committed consumer gets from offset 0 on, or until an offset is out of
     * range.
     */
    public List<String> read(TopicPartition partition) {
        Map<String, Object> config = Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed",
            "auto.offset.reset", "none", "fetch.max.wait.ms", "50");
        List<String> keys = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) consumer.poll(Duration.ofMillis(100)).forEach(each -> keys.add(each.key()));
        } catch (OffsetOutOfRangeException error) {
            keys.add("OFFSET_OUT_OF_RANGE");
        }
        return keys;
    }

    /** Waits for at most a minute until the condition holds. A retriable error counts as false. */
    public static void await(String what, Callable<Boolean> condition) throws Exception {
        for (long deadline = System.currentTimeMillis() + 60_000; System.currentTimeMillis() < deadline; Thread.sleep(50)) {
            try {
                if (condition.call()) return;
            } catch (ExecutionException error) {
                if (!(error.getCause() instanceof RetriableException)) throw error;
            }
        }
        throw new IllegalStateException("Timed out waiting for " + what);
    }

    private static String freeAddress() throws Exception {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            return "127.0.0.1:" + socket.getLocalPort();
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        for (int id : List.copyOf(running.keySet())) stop(id);
    }
}
