import java.util.Map;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.*;

/**
 * The active segment has a committed value of a key, and a second value in an open transaction. The cleaner
 * chooses its range again and again while another thread rolls the segment. This is a race, so the program
 * prints its rate. In the control the roll ends before the cleaner chooses.
 */
public class Fault11 {
    static final String KEPT = "the committed value stays";

    public static void main(String[] args) {
        Comparison.run(KEPT, isControl -> {
            int rolls = 0;
            int losses = 0;
            while (rolls < 200 || (!isControl && losses == 0 && rolls < 5_000)) {
                rolls++;
                if (losesCommittedValue(isControl)) losses++;
            }
            return losses == 0 ? KEPT : "the committed value was removed after " + losses + " of " + rolls + " rolls";
        });
    }

    static boolean losesCommittedValue(boolean isControl) throws Exception {
        UnifiedLog log = Logs.open(Logs.newDirectory(), Map.of("cleanup.policy", "compact", "segment.index.bytes", "1024"));
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), "key".getBytes(), "value".getBytes());
        log.appendAsFollower(MemoryRecords.withRecords(0L, Compression.NONE, 0, record), 0);
        log.appendAsFollower(MemoryRecords.withTransactionalRecords(1L, Compression.NONE, 7L, (short) 0, 0, 0, record), 0);
        log.updateHighWatermark(log.logEndOffset());

        // LogCleanerManager passes this bound to LogToClean. It is 0, so nothing may be cleaned.
        long bound = Math.min(log.lastStableOffset(), log.activeSegment().baseOffset());
        FutureTask<LogSegment> roll = new FutureTask<>(log::roll);
        new Thread(roll).start();
        if (isControl) roll.get();
        LogToClean work;
        do {
            work = new LogToClean(log, 0, bound, false);
        } while (work.firstUncleanableOffset() == bound && !roll.isDone());
        roll.get();
        if (work.cleanableBytes() > 0) Logs.clean(work);

        Records records = log.read(0, 1_000, FetchIsolation.LOG_END, true).records;
        boolean isLost = records.records().iterator().next().offset() != 0;
        log.close();
        return isLost;
    }
}
