// The calls of the Java clients: Calls SERVER OWN. ../../workloads.ts says what they print.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.*;

public class Calls {
  static final long SOME_TIME = 1_700_000_002_500L;
  static final List<TopicPartition> BOTH = List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));

  /** Returns the public properties of any result as JSON values, after waiting for its futures. */
  static Object plain(Object value) throws Exception {
    if (value == null || value instanceof Number || value instanceof Boolean) return value;
    if (value instanceof Future<?> future) return plain(future.get());
    if (value instanceof Optional<?> optional) return plain(optional.orElse(null));
    if (value instanceof OptionalLong optional) return optional.isPresent() ? optional.getAsLong() : null;
    if (value instanceof OptionalInt optional) return optional.isPresent() ? optional.getAsInt() : null;
    if (value instanceof String || value instanceof Enum || value instanceof Uuid || value instanceof TopicPartition) return value.toString();
    var fields = new TreeMap<String, Object>();
    if (value instanceof Map<?, ?> map) {
      for (var entry : map.entrySet())
        fields.put(entry.getKey() instanceof ConfigResource resource ? resource.name() : entry.getKey().toString(), plain(entry.getValue()));
      return fields;
    }
    if (value instanceof Collection<?> collection) {
      var list = new ArrayList<>();
      for (var each : collection) list.add(plain(each));
      return list;
    }
    for (var method : value.getClass().getDeclaredMethods()) {
      var isProperty = method.getParameterCount() == 0 && method.getModifiers() == Modifier.PUBLIC;
      if (isProperty && !Set.of("hashCode", "toString").contains(method.getName())) fields.put(method.getName(), plain(method.invoke(value)));
    }
    return fields;
  }

  static void show(String name, Callable<?> call) throws Exception {
    Object result;
    try {
      result = plain(call.call());
    } catch (Exception error) {
      result = Map.of("failure", error.toString());
    }
    System.out.println(name + " " + new ObjectMapper().writeValueAsString(result));
  }

  static KafkaConsumer<String, String> consumer(String server) {
    Map<String, Object> settings = Map.of("bootstrap.servers", server, "isolation.level", "read_committed", "auto.offset.reset", "earliest");
    return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  }

  static KafkaProducer<String, String> producer(String server) {
    return new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", server), new StringSerializer(), new StringSerializer());
  }

  public static void main(String[] arguments) throws Exception {
    var admin = Admin.create(Map.of("bootstrap.servers", arguments[0], "default.api.timeout.ms", 10_000, "request.timeout.ms", 10_000));
    describe(admin);
    show("consume", () -> consume(consumer(arguments[0])));
    show("consumeWithConsumerProtocol", () -> consumeInGroup(arguments[0], arguments[1] + "-member", "group.protocol", "consumer"));
    show("consumeAsStaticMember", () -> consumeInGroup(arguments[0], arguments[1] + "-static", "group.instance.id", "first"));
    change(admin, arguments[0], arguments[1]);
    System.exit(0);
  }

  static Object offsets(Admin admin, OffsetSpec spec) {
    return admin.listOffsets(Map.of(BOTH.get(0), spec, BOTH.get(1), spec), new ListOffsetsOptions(IsolationLevel.READ_COMMITTED)).all();
  }

  static void describe(Admin admin) throws Exception {
    var orders = List.of("orders");
    show("describeCluster", admin::describeCluster);
    show("listTopics", () -> admin.listTopics().names());
    show("describeTopics", () -> admin.describeTopics(orders).allTopicNames());
    var asking = new DescribeTopicsOptions().includeAuthorizedOperations(true);
    show("topicOperations", () -> admin.describeTopics(orders, asking).allTopicNames().get().get("orders").authorizedOperations());
    show("describeConfigs", () -> admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, "orders"))).all());
    show("earliestOffsets", () -> offsets(admin, OffsetSpec.earliest()));
    show("latestOffsets", () -> offsets(admin, OffsetSpec.latest()));
    show("offsetsForTime", () -> offsets(admin, OffsetSpec.forTimestamp(SOME_TIME)));
    show("maxTimestamp", () -> offsets(admin, OffsetSpec.maxTimestamp()));
    show("listGroups", () -> admin.listGroups().all());
    show("describeGroups", () -> admin.describeConsumerGroups(List.of("readers")).all());
    show("describeConsumerGroups", () -> admin.describeConsumerGroups(List.of("members")).all());
    show("groupOffsets", () -> admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata());
    show("listTransactions", () -> admin.listTransactions().all());
    show("describeTransactions", () -> admin.describeTransactions(List.of("writer")).all());
    show("describeProducers", () -> admin.describeProducers(BOTH.subList(1, 2)).all());
    show("describeLogDirs", () -> admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).values().stream()
        .map(directory -> Map.of("isCordoned", directory.isCordoned(), "replica", directory.replicaInfos().get(BOTH.get(0)))).toList());
  }

  static Object consume(KafkaConsumer<String, String> consumer) {
    if (consumer.subscription().isEmpty()) consumer.assign(BOTH);
    var read = new TreeMap<String, Object>();
    while (read.size() < 4)
      for (var record : consumer.poll(Duration.ofMillis(200)))
        read.put(record.value(), Map.of("offset", record.offset(), "timestamp", record.timestamp()));
    return read;
  }

  static Object consumeInGroup(String server, String group, String setting, String value) {
    Map<String, Object> settings = Map.of("bootstrap.servers", server, "isolation.level", "read_committed", "auto.offset.reset", "earliest",
        "group.id", group, setting, value);
    var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of("orders"));
    var read = consume(consumer);
    consumer.commitSync();
    return read;
  }

  static void change(Admin admin, String server, String own) throws Exception {
    var first = new TopicPartition(own, 0);
    var created = admin.createTopics(List.of(new NewTopic(own, 1, (short) 1).configs(Map.of("retention.ms", "7200000000000"))));
    show("createTopics", created::all);
    show("createdTopic", () -> Map.of("partitions", created.numPartitions(own), "config", created.config(own).get().get("retention.ms")));
    show("produce", () -> producer(server).send(new ProducerRecord<>(own, 0, SOME_TIME, null, "a")));
    show("createPartitions", () -> admin.createPartitions(Map.of(own, NewPartitions.increaseTo(2))).all());
    var longer = new AlterConfigOp(new ConfigEntry("retention.ms", "9000000000000"), AlterConfigOp.OpType.SET);
    show("alterConfigs", () -> admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, own), List.of(longer))).all());
    show("deleteRecords", () -> admin.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(1))).lowWatermarks());
    show("alterGroupOffsets", () -> admin.alterConsumerGroupOffsets(own, Map.of(first, new OffsetAndMetadata(1))).all());
    show("deleteGroups", () -> admin.deleteConsumerGroups(List.of(own)).all());
    show("deleteTopics", () -> admin.deleteTopics(List.of(own)).all());
    show("recreatedTopic", () -> {
      var resource = new ConfigResource(ConfigResource.Type.TOPIC, own);
      admin.createTopics(List.of(new NewTopic(own, 1, (short) 1))).all().get();
      return admin.describeConfigs(List.of(resource)).all().get().get(resource).get("retention.ms").value();
    });
  }
}
