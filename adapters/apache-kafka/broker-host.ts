/**
 * A small Java program that runs Apache Kafka's own `main` several times in one JVM: a start in a warm JVM
 * takes a tenth of the processor time of a new one.
 *
 * Shape   it reads `start FILE` and `stop` from standard input, and writes `ended CODE` when the broker has
 *         run its shutdown hook and left `main`. An exit in any other thread ends the JVM, as it does without
 *         this program.
 * Errors  none: without a Java compiler there is no jar, and each broker gets a JVM of its own.
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

/** The main class. */
export const hostClass = 'BrokerHost';

const source = `import java.io.BufferedReader;
import java.io.InputStreamReader;
import org.apache.kafka.common.utils.Exit;

public final class ${hostClass} {
    private static volatile Thread broker;
    private static volatile Runnable shutdownHook;

    private static final class BrokerEnded extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final int code;

        BrokerEnded(int code) {
            this.code = code;
        }
    }

    public static void main(String[] args) throws Exception {
        Exit.setShutdownHookAdder((name, hook) -> shutdownHook = hook);
        Exit.setExitProcedure((code, message) -> {
            if (Thread.currentThread() != broker) Runtime.getRuntime().exit(code);
            runShutdownHook();
            throw new BrokerEnded(code);
        });
        Runtime.getRuntime().addShutdownHook(new Thread(${hostClass}::runShutdownHook));
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            if (line.startsWith("start ")) {
                String[] file = {line.substring("start ".length())};
                broker = new Thread(() -> runBroker(file), "main");
                broker.start();
            } else {
                runShutdownHook();
            }
        }
        Runtime.getRuntime().exit(0);
    }

    private static void runBroker(String[] file) {
        int code = 0;
        try {
            kafka.Kafka.main(file);
        } catch (BrokerEnded ended) {
            code = ended.code;
        }
        System.out.println("ended " + code);
    }

    private static void runShutdownHook() {
        Runnable hook = shutdownHook;
        shutdownHook = null;
        if (hook == null) return;
        Thread thread = new Thread(hook, "kafka-shutdown-hook");
        thread.start();
        try {
            thread.join();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
`;

/** Release 4.4 has moved the class `Exit`. */
const sources = [source, source.replace('utils.Exit;', 'utils.internals.Exit;')];

/** Changes with the program, so that caches of other versions stay valid. */
export const hostVersion = createHash('sha256').update(source).digest('hex').slice(0, 8);

/**
 * Returns the jar with the program, which is compiled once into the cache of the release. Without a Java
 * compiler there is none.
 */
export function hostJar(java: string, cacheDirectory: string, jars: readonly string[]): string | undefined {
  const jar = join(cacheDirectory, `host-${hostVersion}.jar`);
  if (existsSync(jar)) return jar;
  const draft = join(cacheDirectory, `host.draft-${process.pid}`);
  const tool = (name: string): string => (java === 'java' ? name : join(dirname(java), name));
  const run = (name: string, args: readonly string[]): boolean =>
    spawnSync(tool(name), args, { cwd: draft }).status === 0;
  const compiles = (text: string): boolean => {
    writeFileSync(join(draft, `${hostClass}.java`), text);
    return run('javac', ['-cp', jars.join(delimiter), `${hostClass}.java`]);
  };
  mkdirSync(draft, { recursive: true });
  try {
    if (!sources.some(compiles)) return undefined;
    const classes = readdirSync(draft).filter((file) => file.endsWith('.class'));
    if (!run('jar', ['--create', '--file', 'host.jar', ...classes])) return undefined;
    renameSync(join(draft, 'host.jar'), jar);
    return jar;
  } finally {
    rmSync(draft, { recursive: true, force: true });
  }
}
