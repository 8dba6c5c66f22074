/**
 * Remote storage for Apache Kafka that is a folder on this machine: a small Java class, compiled once.
 *
 * Shape   `remoteStorageJar` gives the jar for the class path; `remoteStorage` gives the settings of a
 *         broker.
 * Errors  a class that does not compile is an error with what the compiler said.
 * Source  KIP-405.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Toolchain } from '../../../adapters/apache-kafka/toolchain.ts';

const className = 'FolderStorage';
const source = `import java.io.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.server.log.remote.storage.*;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;

public final class ${className} implements RemoteStorageManager {
    private Path folder;

    @Override public void configure(Map<String, ?> configs) {
        folder = Path.of((String) configs.get("folder"));
    }

    private Path file(RemoteLogSegmentMetadata segment, String kind) {
        return folder.resolve(segment.remoteLogSegmentId().id() + "." + kind);
    }

    @Override public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData data)
            throws RemoteStorageException {
        try {
            Files.copy(data.logSegment(), file(segment, "log"), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(data.offsetIndex(), file(segment, "OFFSET"), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(data.timeIndex(), file(segment, "TIMESTAMP"), StandardCopyOption.REPLACE_EXISTING);
            Files.copy(data.producerSnapshotIndex(), file(segment, "PRODUCER_SNAPSHOT"), StandardCopyOption.REPLACE_EXISTING);
            if (data.transactionIndex().isPresent())
                Files.copy(data.transactionIndex().get(), file(segment, "TRANSACTION"), StandardCopyOption.REPLACE_EXISTING);
            byte[] epochs = new byte[data.leaderEpochIndex().remaining()];
            data.leaderEpochIndex().duplicate().get(epochs);
            Files.write(file(segment, "LEADER_EPOCH"), epochs);
            return Optional.empty();
        } catch (IOException error) {
            throw new RemoteStorageException(error);
        }
    }

    @Override public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) throws RemoteStorageException {
        return read(segment, "log", start, Integer.MAX_VALUE);
    }

    @Override public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end)
            throws RemoteStorageException {
        return read(segment, "log", start, end);
    }

    @Override public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) throws RemoteStorageException {
        return read(segment, type.name(), 0, Integer.MAX_VALUE);
    }

    private InputStream read(RemoteLogSegmentMetadata segment, String kind, int start, int end) throws RemoteStorageException {
        try {
            byte[] all = Files.readAllBytes(file(segment, kind));
            int to = (int) Math.min(all.length, end + 1L);
            return new ByteArrayInputStream(all, start, Math.max(0, to - start));
        } catch (NoSuchFileException error) {
            throw new RemoteResourceNotFoundException(error);
        } catch (IOException error) {
            throw new RemoteStorageException(error);
        }
    }

    @Override public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
        try {
            for (IndexType type : IndexType.values()) Files.deleteIfExists(file(segment, type.name()));
            Files.deleteIfExists(file(segment, "log"));
        } catch (IOException error) {
            throw new RemoteStorageException(error);
        }
    }

    @Override public void close() {}
}
`;

const version = createHash('sha256').update(source).digest('hex').slice(0, 8);

/** The jar with the class, compiled once into the cache of the release. */
export function remoteStorageJar({ java, classPath, classArchive }: Toolchain): string {
  const cache = dirname(classArchive);
  const jar = join(cache, `remote-storage-${version}.jar`);
  if (existsSync(jar)) return jar;
  const draft = join(cache, `remote-storage.draft-${process.pid}`);
  mkdirSync(draft, { recursive: true });
  const run = (name: string, args: readonly string[]): void => {
    const tool = java === 'java' ? name : join(dirname(java), name);
    const { status, stderr, error } = spawnSync(tool, args, { cwd: draft, encoding: 'utf8' });
    if (status !== 0) throw new Error(`${name} failed: ${error?.message ?? stderr}`);
  };
  try {
    writeFileSync(join(draft, `${className}.java`), source);
    run('javac', ['-cp', classPath, `${className}.java`]);
    const classes = readdirSync(draft).filter((file) => file.endsWith('.class'));
    run('jar', ['--create', '--file', 'storage.jar', ...classes]);
    renameSync(join(draft, 'storage.jar'), jar);
    return jar;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}

/** The settings of a broker that keeps remote segments in this folder. */
export const remoteStorage = (folder: string): Readonly<Record<string, string>> => ({
  'remote.log.storage.system.enable': 'true',
  'remote.log.storage.manager.class.name': className,
  'rsm.config.folder': folder,
  'remote.log.metadata.manager.listener.name': 'PLAINTEXT',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '2',
  'remote.log.manager.task.interval.ms': '500',
  'log.local.retention.ms': '-2',
});
