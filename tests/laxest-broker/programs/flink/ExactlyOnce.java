// Writes records with the exactly-once sink of Apache Flink, and reads them with its source:
// ExactlyOnce SERVER OWN. ../../workloads.ts says what it prints.
import java.util.*;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.*;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.admin.*;

public class ExactlyOnce {
  static String server;
  static String own;

  public static void main(String[] arguments) throws Exception {
    server = arguments[0];
    own = arguments[1];
    Admin.create(Map.of("bootstrap.servers", server)).createTopics(List.of(new NewTopic(own, 1, (short) 1))).all().get();
    write(TransactionNamingStrategy.INCREMENTING, "a", "b");
    // The second job finds transactional ids that have been used.
    write(TransactionNamingStrategy.INCREMENTING, "c");
    System.out.println("sinkAndSource \"" + read() + "\"");
    try {
      write(TransactionNamingStrategy.POOLING, "d");
      System.out.println("poolingSink \"" + read() + "\"");
    } catch (Exception error) {
      Throwable cause = error;
      while (cause.getCause() != null) cause = cause.getCause();
      System.out.println("poolingSink {\"failure\": \"" + cause.getClass().getName() + "\"}");
    }
    System.exit(0);
  }

  static StreamExecutionEnvironment environment() {
    var settings = Map.of("restart-strategy.type", "none", "execution.checkpointing.interval", "200ms",
        "rest.bind-address", "127.0.0.1", "jobmanager.bind-host", "127.0.0.1", "taskmanager.bind-host", "127.0.0.1");
    return StreamExecutionEnvironment.createLocalEnvironment(1, Configuration.fromMap(settings));
  }

  static void write(TransactionNamingStrategy naming, String... values) throws Exception {
    var environment = environment();
    environment.fromData(values).sinkTo(KafkaSink.<String>builder()
        .setBootstrapServers(server)
        .setRecordSerializer(KafkaRecordSerializationSchema.builder().setTopic(own).setValueSerializationSchema(new SimpleStringSchema()).build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix(own)
        .setTransactionNamingStrategy(naming)
        .setProperty("transaction.timeout.ms", "60000")
        .build());
    environment.execute();
  }

  static String read() throws Exception {
    var source = KafkaSource.<String>builder()
        .setBootstrapServers(server)
        .setTopics(own)
        .setGroupId(own)
        .setStartingOffsets(OffsetsInitializer.timestamp(1))
        .setBounded(OffsetsInitializer.latest())
        .setValueOnlyDeserializer(new SimpleStringSchema())
        .setProperty("isolation.level", "read_committed")
        .build();
    return String.join(" ", environment().fromSource(source, WatermarkStrategy.noWatermarks(), own).executeAndCollect(100));
  }
}
