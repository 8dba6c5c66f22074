import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.log.remote.storage.*;

/** A remote tier in a directory. As with an object store, an upload takes a moment. */
public class DirectoryTier implements RemoteStorageManager {
    private Path root;

    /**
     * Returns the settings of a broker with this tier. Kafka loads the class from a copy in the directory.
     */
    public static Map<String, String> settings() throws IOException {
        Path root = Files.createTempDirectory(Files.createDirectories(Path.of("data")), "tier").toAbsolutePath();
        String name = DirectoryTier.class.getName();
        try (InputStream code = DirectoryTier.class.getResourceAsStream(name + ".class")) {
            Files.copy(code, root.resolve(name + ".class"));
        }
        return Map.of(
            "remote.log.storage.system.enable", "true",
            "remote.log.storage.manager.class.name", name,
            "remote.log.storage.manager.class.path", root.toString(),
            "rsm.config.root", root.toString(),
            "remote.log.metadata.manager.listener.name", "PLAINTEXT",
            "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
            "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
            "remote.log.manager.task.interval.ms", "200",
            "log.retention.check.interval.ms", "200",
            "log.initial.task.delay.ms", "200");
    }

    @Override
    public void configure(Map<String, ?> settings) {
        root = Path.of((String) settings.get("root"));
    }

    @Override
    public Optional<RemoteLogSegmentMetadata.CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
            throws RemoteStorageException {
        try {
            Thread.sleep(200);
            Path folder = Files.createDirectories(folderOf(segment));
            Files.copy(data.logSegment(), folder.resolve("LOG"));
            Files.copy(data.offsetIndex(), folder.resolve("OFFSET"));
            Files.copy(data.timeIndex(), folder.resolve("TIMESTAMP"));
            Files.copy(data.producerSnapshotIndex(), folder.resolve("PRODUCER_SNAPSHOT"));
            Files.write(folder.resolve("LEADER_EPOCH"), Utils.toArray(data.leaderEpochIndex()));
            if (data.transactionIndex().isPresent()) Files.copy(data.transactionIndex().get(), folder.resolve("TRANSACTION"));
            return Optional.empty();
        } catch (IOException | InterruptedException error) {
            throw new RemoteStorageException(error);
        }
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return fetchLogSegment(segment, start, segment.segmentSizeInBytes() - 1);
    }

    @Override
    public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int last) throws RemoteStorageException {
        return new ByteArrayInputStream(read(segment, "LOG"), start, last - start + 1);
    }

    @Override
    public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return new ByteArrayInputStream(read(segment, type.name()));
    }

    @Override
    public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        try {
            Utils.delete(folderOf(segment).toFile());
        } catch (IOException error) {
            throw new RemoteStorageException(error);
        }
    }

    @Override
    public void close() {
    }

    private Path folderOf(RemoteLogSegmentMetadata segment) {
        return root.resolve("segment-" + segment.remoteLogSegmentId().id());
    }

    private byte[] read(RemoteLogSegmentMetadata segment, String file) throws RemoteStorageException {
        try {
            return Files.readAllBytes(folderOf(segment).resolve(file));
        } catch (IOException error) {
            throw new RemoteResourceNotFoundException(error);
        }
    }
}
