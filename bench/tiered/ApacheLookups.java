// Apache Kafka 4.3.1's cache of remote segments at the same lookups as the reference, for
// bench/tiered/lookups.ts.
//
// Usage   java -cp <jars and this class> <package>.ApacheLookups <segments> ...
// Shape   for each number of segments one line: CPU nanoseconds for a lookup by offset, and for one by time.

// The methods of the cache are not public.
package org.apache.kafka.server.log.remote.metadata.storage;

import java.lang.management.ManagementFactory;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.IntPredicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

public class ApacheLookups {
    private static final long RECORDS = 1000;

    public static void main(String[] args) throws Exception {
        for (String argument : args) {
            int count = Integer.parseInt(argument);
            RemoteLogMetadataCache cache = filled(count);
            double byOffset = nanoseconds(count, at -> cache.remoteLogSegmentMetadata(0, at * RECORDS + 1).isPresent());
            System.out.println(byOffset + " " + nanoseconds(count, at -> hasTimestamp(cache, at)));
        }
    }

    private static RemoteLogMetadataCache filled(int count) throws Exception {
        RemoteLogMetadataCache cache = new RemoteLogMetadataCache();
        TopicIdPartition partition = new TopicIdPartition(Uuid.randomUuid(), 0, "t");
        for (int at = 0; at < count; at++) {
            RemoteLogSegmentId id = new RemoteLogSegmentId(partition, new Uuid(1, at));
            long start = at * RECORDS;
            cache.addCopyInProgressSegment(new RemoteLogSegmentMetadata(id, start, start + RECORDS - 1, at, 1, 0, 1000, Map.of(0, start)));
            cache.updateRemoteLogSegmentMetadata(
                new RemoteLogSegmentMetadataUpdate(id, 0, Optional.empty(), RemoteLogSegmentState.COPY_SEGMENT_FINISHED, 1));
        }
        return cache;
    }

    /** The broker walks the segments of an epoch until one reaches the timestamp. */
    private static boolean hasTimestamp(RemoteLogMetadataCache cache, long timestamp) {
        try {
            for (Iterator<RemoteLogSegmentMetadata> all = cache.listRemoteLogSegments(0); all.hasNext(); )
                if (all.next().maxTimestampMs() >= timestamp) return true;
            return false;
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        }
    }

    private static long cpuNanoseconds() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** The best of five rounds of 200 ms. */
    private static double nanoseconds(int count, IntPredicate finds) {
        Random random = new Random(1);
        double best = Double.MAX_VALUE;
        for (int round = 0; round < 5; round++) {
            long start = System.nanoTime();
            long cpuBefore = cpuNanoseconds();
            long lookups = 0;
            while (System.nanoTime() - start < 200_000_000L)
                for (int i = 0; i < 8; i++, lookups++)
                    if (!finds.test(random.nextInt(count))) throw new IllegalStateException("a segment was not found");
            best = Math.min(best, (double) (cpuNanoseconds() - cpuBefore) / lookups);
        }
        return best;
    }
}
