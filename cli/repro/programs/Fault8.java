import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.storage.internals.log.*;

/**
 * Writes four records into a segment each, lets compaction empty the second segment, and looks up the
 * timestamp of the third record. The control does not compact the log.
 */
public class Fault8 {
    public static void main(String[] args) {
        Comparison.run("offset 2", isControl -> {
            UnifiedLog log = Logs.open(Logs.newDirectory(), Map.of("cleanup.policy", "compact", "segment.bytes", "1048576"));
            long firstTimestamp = System.currentTimeMillis() - 60_000;
            for (String key : List.of("a", "b", "b", "c")) {
                log.appendAsLeader(Logs.batch(key, 600_000, firstTimestamp + log.logEndOffset()), 0);
            }
            log.updateHighWatermark(log.logEndOffset());

            if (!isControl) Logs.clean(new LogToClean(log, 0, log.activeSegment().baseOffset(), false));

            return log.fetchOffsetByTimestamp(firstTimestamp + 2, Optional.empty()).timestampAndOffsetOpt()
                .map(found -> "offset " + found.offset)
                .orElse("no offset");
        });
    }
}
