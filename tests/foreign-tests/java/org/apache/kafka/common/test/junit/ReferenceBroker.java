package org.apache.kafka.common.test.junit;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;

/**
 * One reference broker in the place of Apache Kafka's broker object, as far as tests stop and start it and
 * look for its files. What is inside a broker does not exist in Java: tests that ask for it fail with
 * UnsupportedOperationException.
 */
final class ReferenceBroker implements InvocationHandler {
    private final ReferenceCluster cluster;
    private final int id;
    private final int port;
    private final String logDirectory;

    private ReferenceBroker(ReferenceCluster cluster, int id, int port, String logDirectory) {
        this.cluster = cluster;
        this.id = id;
        this.port = port;
        this.logDirectory = logDirectory;
    }

    static KafkaBroker of(ReferenceCluster cluster, int id, int port, String logDirectory) {
        Class<?>[] type = {KafkaBroker.class};
        ReferenceBroker handler = new ReferenceBroker(cluster, id, port, logDirectory);
        return (KafkaBroker) Proxy.newProxyInstance(KafkaBroker.class.getClassLoader(), type, handler);
    }

    @Override
    public Object invoke(Object broker, Method method, Object[] arguments) {
        switch (method.getName()) {
            case "shutdown":
                cluster.shutdownBroker(id);
                return null;
            case "startup":
                cluster.startBroker(id);
                return null;
            case "awaitShutdown":
                return null; // shutdownBroker has waited.
            case "isShutdown":
                return !cluster.isRunning(id);
            case "boundPort":
                return port;
            case "config":
                return config();
            case "toString":
                return "reference broker " + id;
            default:
                throw new UnsupportedOperationException("broker objects: " + method.getName());
        }
    }

    private KafkaConfig config() {
        return new KafkaConfig(Map.of(
            "process.roles", "broker",
            "node.id", String.valueOf(id),
            "listeners", "PLAINTEXT://127.0.0.1:" + port,
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", ReferenceCluster.CONTROLLER + "@127.0.0.1:1",
            "log.dirs", logDirectory));
    }
}
