import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.*;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;

/** Opens and cleans the log of a partition without a broker. Its files are below the current directory. */
public class Logs {
    private static final KafkaScheduler SCHEDULER = new KafkaScheduler(1);
    private static final BrokerTopicStats STATS = new BrokerTopicStats();

    static {
        SCHEDULER.startup();
    }

    public static Path newDirectory() throws IOException {
        return Files.createTempDirectory(Files.createDirectories(Path.of("data")), "log").resolve("topic-0");
    }

    /** Opens the log as a broker does after a crash. */
    public static UnifiedLog open(Path directory, Map<String, String> settings) throws IOException {
        int hourMs = 3_600_000;
        return UnifiedLog.create(directory.toFile(), new LogConfig(settings), 0, 0, SCHEDULER, STATS, Time.SYSTEM, hourMs,
            new ProducerStateManagerConfig(hourMs, false), hourMs, new LogDirFailureChannel(1), false, Optional.empty());
    }

    /** Returns a batch of one record, as a producer sends it. */
    public static MemoryRecords batch(String key, int valueBytes, long timestamp) {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(timestamp, key.getBytes(), new byte[valueBytes]));
    }

    /** Runs one cleaning, as the thread of the log cleaner does. */
    public static void clean(LogToClean work) throws Exception {
        Throttler unlimited = new Throttler(Double.MAX_VALUE, 300, "cleaner-io", "bytes", Time.SYSTEM);
        int bufferBytes = 1 << 20;
        new Cleaner(0, new SkimpyOffsetMap(1 << 12), bufferBytes, bufferBytes, 0.9, unlimited, Time.SYSTEM, partition -> { })
            .clean(work);
    }
}
