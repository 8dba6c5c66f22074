import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.server.storage.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.*;

/**
 * A follower appends three transactions from one Fetch response. A read_committed Fetch then asks it for the
 * record of the second transaction, which was aborted. In the control the follower gets each batch in a
 * response of its own.
 */
public class Fault9 {
    public static void main(String[] args) {
        Comparison.run("the record at offset 2 is listed as aborted: true", isControl -> {
            List<MemoryRecords> batches = List.of(
                data(0, 1, 0), marker(1, 1, ControlRecordType.ABORT),
                data(2, 1, 1), marker(3, 1, ControlRecordType.ABORT),
                data(4, 2, 0), marker(5, 2, ControlRecordType.COMMIT));

            UnifiedLog log = Logs.open(Logs.newDirectory(), Map.of());
            for (MemoryRecords response : isControl ? batches : List.of(joined(batches))) log.appendAsFollower(response, 0);
            log.updateHighWatermark(log.logEndOffset());

            boolean isListed = log.read(2, 1, FetchIsolation.TXN_COMMITTED, true).abortedTransactions.orElseThrow().stream()
                .anyMatch(aborted -> aborted.firstOffset() == 2);
            return "the record at offset 2 is listed as aborted: " + isListed;
        });
    }

    static MemoryRecords data(long offset, long producerId, int sequence) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), new byte[5_000]);
        return MemoryRecords.withTransactionalRecords(offset, Compression.NONE, producerId, (short) 0, sequence, 0, record);
    }

    static MemoryRecords marker(long offset, long producerId, ControlRecordType type) {
        EndTransactionMarker marker = new EndTransactionMarker(type, 0);
        return MemoryRecords.withEndTransactionMarker(offset, System.currentTimeMillis(), 0, producerId, (short) 0, marker);
    }

    static MemoryRecords joined(List<MemoryRecords> batches) {
        ByteBuffer bytes = ByteBuffer.allocate(batches.stream().mapToInt(MemoryRecords::sizeInBytes).sum());
        batches.forEach(batch -> bytes.put(batch.buffer()));
        return MemoryRecords.readableRecords(bytes.flip());
    }
}
