package org.apache.kafka.common.test.junit;

import java.util.List;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;

/**
 * Gives each test the reference broker as its cluster. It comes before the class of this name in
 * kafka-test-common-runtime on the class path, which starts Apache Kafka.
 */
public class RaftClusterInvocationContext implements TestTemplateInvocationContext {
    private final ClusterConfig config;

    public RaftClusterInvocationContext(String displayName, ClusterConfig config, boolean isCombined) {
        this.config = config;
    }

    @Override
    public String getDisplayName(int invocation) {
        return "reference";
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
        ReferenceCluster cluster = new ReferenceCluster(config);
        BeforeEachCallback start = context -> {
            if (config.isAutoStart()) cluster.start();
        };
        AfterTestExecutionCallback stop = context -> cluster.stop();
        // If a @BeforeEach method fails, the test is not executed.
        AfterEachCallback stopWithoutTest = context -> cluster.stop();
        return List.of(start, stop, stopWithoutTest, new ClusterInstanceParameterResolver(cluster));
    }
}
