import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.storage.internals.log.*;

/**
 * Writes three records into a segment each, empties the second segment as a power loss can, and recovers the
 * log. A follower fetches from the end of its log, so it never gets a record that is missing before that end.
 * The control leaves one byte in the second segment.
 */
public class Fault25 {
    public static void main(String[] args) {
        Comparison.run("offsets [0], log end offset 1", isControl -> {
            Path directory = Logs.newDirectory();
            Map<String, String> settings = Map.of("segment.bytes", "1048576");
            UnifiedLog log = Logs.open(directory, settings);
            for (String key : List.of("a", "b", "c")) log.appendAsLeader(Logs.batch(key, 600_000, System.currentTimeMillis()), 0);
            log.close();

            try (FileChannel second = FileChannel.open(directory.resolve("00000000000000000001.log"), StandardOpenOption.WRITE)) {
                second.truncate(isControl ? 1 : 0);
            }

            UnifiedLog recovered = Logs.open(directory, settings);
            List<Long> offsets = new ArrayList<>();
            for (LogSegment segment : recovered.logSegments()) segment.log().batches().forEach(batch -> offsets.add(batch.baseOffset()));
            return "offsets " + offsets + ", log end offset " + recovered.logEndOffset();
        });
    }
}
