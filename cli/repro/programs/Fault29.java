import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.storage.internals.log.*;

/**
 * A follower appends 40 batches from one Fetch response to a segment whose indexes have room for fewer.
 * In the control it gets each batch in a response of its own.
 */
public class Fault29 {
    public static void main(String[] args) {
        Comparison.run("log end offset 40", isControl -> {
            int batches = 40;
            int batchBytes = Logs.batch("key", 10, 0).sizeInBytes();
            ByteBuffer bytes = ByteBuffer.allocate(batches * batchBytes);
            for (int offset = 0; offset < batches; offset++) {
                MemoryRecords batch = Logs.batch("key", 10, System.currentTimeMillis() + offset * 1_000);
                for (MutableRecordBatch header : batch.batches()) {
                    header.setLastOffset(offset);
                    header.setPartitionLeaderEpoch(0);
                }
                bytes.put(batch.buffer());
            }

            UnifiedLog log = Logs.open(Logs.newDirectory(), Map.of("index.interval.bytes", "1", "segment.index.bytes", "96"));
            int responseBytes = isControl ? batchBytes : bytes.capacity();
            try {
                for (int start = 0; start < bytes.capacity(); start += responseBytes) {
                    log.appendAsFollower(MemoryRecords.readableRecords(bytes.slice(start, responseBytes)), 0);
                }
            } catch (IllegalArgumentException error) {
                return error;
            }
            return "log end offset " + log.logEndOffset();
        });
    }
}
