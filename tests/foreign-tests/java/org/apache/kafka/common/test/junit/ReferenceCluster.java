package org.apache.kafka.common.test.junit;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.api.Type;
import org.apache.kafka.metadata.bootstrap.BootstrapDirectory;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.fault.FaultHandlerException;

/**
 * A cluster of reference brokers. A process of Node.js, the system property ktck.host, starts and stops them:
 * see tests/foreign-tests/cluster-host.ts.
 */
final class ReferenceCluster implements ClusterInstance {
    private static final Host HOST = new Host();
    static final int CONTROLLER = 3000;

    private final ClusterConfig config;
    private final Map<Integer, String> addresses = new TreeMap<>();
    private final Map<Integer, KafkaBroker> brokers = new TreeMap<>();
    private final Set<Integer> running = new TreeSet<>();
    private String clusterId = "";
    private String controllerAddress = "";
    private boolean started;
    private boolean stopped;

    ReferenceCluster(ClusterConfig config) {
        this.config = config;
    }

    @Override
    public void start() {
        Path directory = formattedDirectory();
        List<String> words = new ArrayList<>(List.of("create", directory.toString(), String.valueOf(config.numBrokers())));
        config.serverProperties().forEach((name, value) -> words.add(name + "=" + value));
        config.perServerOverrideProperties().forEach((id, properties) ->
            properties.forEach((name, value) -> words.add(id + ":" + name + "=" + value)));
        String[] answer = HOST.ask(words.toArray(String[]::new)).split("\t");
        clusterId = answer[0];
        controllerAddress = answer[1];
        for (int broker = 0; broker < config.numBrokers(); broker++) {
            String address = answer[broker + 2];
            addresses.put(broker, address);
            brokers.put(broker, ReferenceBroker.of(this, broker, portOf(address), directory + "/node-" + broker));
            running.add(broker);
        }
        started = true;
    }

    /**
     * A directory for all nodes. That of the controller has the feature levels that the test wants, up to
     * those of the release.
     */
    private Path formattedDirectory() {
        MetadataVersion version = config.metadataVersion().isProduction() ? config.metadataVersion() : MetadataVersion.latestProduction();
        Map<String, Short> levels = new TreeMap<>();
        for (Feature feature : Feature.PRODUCTION_FEATURES) {
            short level = config.features().getOrDefault(feature, feature.defaultLevel(version));
            if (feature != Feature.KRAFT_VERSION) levels.put(feature.featureName(), level);
        }
        try {
            Path directory = Files.createTempDirectory("cluster-");
            Path controller = Files.createDirectory(directory.resolve("node-" + CONTROLLER));
            new BootstrapDirectory(controller.toString()).writeBinaryFile(BootstrapMetadata.fromVersions(version, levels, "test"));
            return directory;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void stop() {
        if (started && !stopped) HOST.ask("remove");
        stopped = true;
    }

    @Override
    public void shutdownBroker(int broker) {
        HOST.ask("stop", String.valueOf(broker));
        running.remove(broker);
    }

    @Override
    public void startBroker(int broker) {
        HOST.ask("start", String.valueOf(broker));
        running.add(broker);
    }

    boolean isRunning(int broker) {
        return running.contains(broker);
    }

    @Override
    public Set<GroupProtocol> supportedGroupProtocols() {
        return Set.of(GroupProtocol.CLASSIC, GroupProtocol.CONSUMER);
    }

    @Override
    public String bootstrapServers() {
        return String.join(",", addresses.values());
    }

    @Override
    public String clusterId() {
        return clusterId;
    }

    @Override
    public Set<Integer> brokerIds() {
        return addresses.keySet();
    }

    @Override
    public Set<Integer> controllerIds() {
        return Set.of(CONTROLLER);
    }

    @Override
    public Map<Integer, KafkaBroker> aliveBrokers() {
        return Map.of(); // What waits for all brokers has nothing to wait for.
    }

    @Override
    public Map<Integer, KafkaBroker> brokers() {
        return brokers;
    }

    @Override
    public List<Integer> brokerBoundPorts() {
        return addresses.values().stream().map(ReferenceCluster::portOf).toList();
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.split(":")[1]);
    }

    @Override
    public Map<Integer, ControllerServer> controllers() {
        return Map.of();
    }

    @Override
    public Type type() {
        return Type.KRAFT;
    }

    @Override
    public ClusterConfig config() {
        return config;
    }

    @Override
    public ListenerName clientListener() {
        return ListenerName.normalised("PLAINTEXT");
    }

    @Override
    public ListenerName controllerListenerName() {
        return ListenerName.normalised("CONTROLLER");
    }

    @Override
    public String bootstrapControllers() {
        return controllerAddress;
    }

    @Override
    public Optional<FaultHandlerException> firstFatalException() {
        return Optional.empty();
    }

    @Override
    public Optional<FaultHandlerException> firstNonFatalException() {
        return Optional.empty();
    }

    @Override
    public boolean started() {
        return started;
    }

    @Override
    public boolean stopped() {
        return stopped;
    }

    @Override
    public void waitForReadyBrokers() {
        // The host answers when the broker is ready.
    }

    /** The process that has the brokers: one line is asked, one is answered. */
    private static final class Host {
        private final Writer toHost;
        private final BufferedReader fromHost;

        Host() {
            try {
                Process process = new ProcessBuilder(System.getProperty("ktck.node"), System.getProperty("ktck.host"))
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
                toHost = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
                fromHost = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }

        synchronized String ask(String... words) {
            try {
                toHost.write(String.join("\t", words) + "\n");
                toHost.flush();
                String answer = fromHost.readLine();
                if (answer == null || answer.startsWith("error ")) throw new IllegalStateException("cluster host: " + answer);
                return answer;
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }
}
