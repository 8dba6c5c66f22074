// Connects the Java client of Apache Kafka with ktck. Each line of standard input is one operation; no
// operation waits for a broker. It needs kafka-clients and jackson-databind on the class path.
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;

public class ClientAdapter {
    static final BlockingQueue<Map<String, ?>> events = new LinkedBlockingQueue<>();
    /** The calls of the library may block, so they run on one other thread, in their order. */
    static final ExecutorService worker = Executors.newSingleThreadExecutor();
    /** The calls to a consumer run between its polls. */
    static final Queue<Map.Entry<String, JsonNode>> calls = new ConcurrentLinkedQueue<>();
    static KafkaProducer<String, String> producer;
    static boolean isInitialised;

    static final String CLIENTS = "org.apache.kafka.clients.";
    /** ktck draws one value of each. */
    static final Map<String, ?> SETTINGS = Map.of(
        "consumer", Map.of(
            "partition.assignment.strategy", List.of(CLIENTS + "consumer.RangeAssignor", CLIENTS + "consumer.RoundRobinAssignor",
                CLIENTS + "consumer.StickyAssignor", CLIENTS + "consumer.CooperativeStickyAssignor"),
            "max.partition.fetch.bytes", List.of(1_048_576, 100),
            "max.poll.records", List.of(500, 1)),
        "producer", Map.of(
            "partitioner.class", List.of("", CLIENTS + "producer.RoundRobinPartitioner"),
            "linger.ms", List.of(0, 5, 100),
            "batch.size", List.of(16_384, 0),
            "max.in.flight.requests.per.connection", List.of(5, 1)));

    static void later(String failure, Runnable work) {
        worker.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException error) {
                events.add(Map.of("event", failure, "message", error.toString(), "dataLoss", error instanceof OffsetOutOfRangeException));
            }
        });
    }

    static Map<String, Object> common(JsonNode args) {
        var config = new HashMap<String, Object>(Map.of(
            "bootstrap.servers", args.get("bootstrap").asText(),
            "retry.backoff.ms", args.get("retryBackoffMs").asInt(),
            "metadata.max.age.ms", args.get("metadataMaxAgeMs").asInt(),
            "metric.reporters", ""));
        args.path("settings").fields().forEachRemaining(each -> config.put(each.getKey(), each.getValue().asText()));
        config.remove("partitioner.class", ""); // The default partitioner has no class.
        return config;
    }

    static void consume(JsonNode args) {
        var config = common(args);
        config.putAll(Map.of(
            "group.id", args.get("group").asText(),
            "isolation.level", args.get("isolation").asText(),
            "auto.offset.reset", args.get("reset").asText(),
            "auto.commit.interval.ms", 200,
            "heartbeat.interval.ms", 300,
            "fetch.max.wait.ms", 200));
        if (args.has("sessionTimeoutMs")) config.put("session.timeout.ms", args.get("sessionTimeoutMs").asInt());
        if (args.has("requestTimeoutMs")) config.put("request.timeout.ms", args.get("requestTimeoutMs").asInt());
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(args.get("topic").asText()));
        while (true) {
            for (var record : consumer.poll(Duration.ofMillis(200))) events.add(delivered(record));
            for (Map.Entry<String, JsonNode> next; (next = calls.poll()) != null; )
                call(consumer, args.get("topic").asText(), next.getKey(), next.getValue());
        }
    }

    static void call(KafkaConsumer<?, ?> consumer, String topic, String operation, JsonNode args) {
        try {
            switch (operation) {
                case "consumer.seek" -> args.get("offsets").forEach(each ->
                    consumer.seek(new TopicPartition(topic, each.get("partition").asInt()), each.get("offset").asLong()));
                case "consumer.pause" -> consumer.pause(consumer.assignment());
                case "consumer.resume" -> consumer.resume(consumer.assignment());
                case "consumer.commit" -> consumer.commitSync();
                default -> {
                    var topics = new ArrayList<String>();
                    args.get("topics").forEach(each -> topics.add(each.asText()));
                    consumer.subscribe(topics);
                }
            }
            events.add(Map.of("event", "done"));
        } catch (RuntimeException error) {
            events.add(Map.of("event", "refused", "message", error.toString()));
        }
    }

    /** Map.of takes no null. */
    static Map<String, Object> withValue(String value, Map<String, ?> others) {
        var all = new HashMap<String, Object>(others);
        all.put("value", value);
        return all;
    }

    static Map<String, ?> delivered(ConsumerRecord<String, String> record) {
        var headers = new ArrayList<Map<String, ?>>();
        for (var header : record.headers())
            headers.add(withValue(header.value() == null ? null : new String(header.value(), UTF_8), Map.of("key", header.key())));
        var event = withValue(record.value(), Map.of(
            "event", "record", "partition", record.partition(), "offset", record.offset(),
            "headers", headers, "timestamp", record.timestamp(), "timestampType", record.timestampType().name));
        event.put("key", record.key());
        return event;
    }

    static void openProducer(JsonNode args) {
        var config = common(args);
        config.putAll(Map.of(
            "acks", "all",
            "compression.type", args.path("compression").asText("none"),
            "enable.idempotence", args.get("idempotent").asBoolean(),
            "request.timeout.ms", args.get("requestTimeoutMs").asInt(),
            "delivery.timeout.ms", args.get("deliveryTimeoutMs").asInt()));
        if (args.hasNonNull("transactionalId")) config.put("transactional.id", args.get("transactionalId").asText());
        producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    static void send(JsonNode args) {
        for (var each : args.get("records")) {
            var value = each.get("value").textValue();
            Long timestamp = each.has("timestamp") ? Long.valueOf(each.get("timestamp").asLong()) : null;
            Integer partition = each.has("partition") ? Integer.valueOf(each.get("partition").asInt()) : null;
            var record = new ProducerRecord<>(args.get("topic").asText(), partition, timestamp, each.path("key").textValue(), value);
            for (var header : each.path("headers"))
                record.headers().add(header.get("key").asText(), header.get("value").isNull() ? null : header.get("value").asText().getBytes(UTF_8));
            try {
                producer.send(record, (stored, error) ->
                    events.add(withValue(value, error == null
                        ? Map.of("event", "sent", "offset", stored.offset(), "timestamp", stored.timestamp())
                        : Map.of("event", "failed", "message", error.toString()))));
            } catch (RuntimeException error) {
                events.add(withValue(value, Map.of("event", "failed", "message", error.toString())));
            }
        }
    }

    static void transaction(JsonNode args) {
        if (!isInitialised) producer.initTransactions();
        isInitialised = true;
        switch (args.get("action").asText()) {
            case "begin" -> producer.beginTransaction();
            case "commit" -> producer.commitTransaction();
            default -> producer.abortTransaction();
        }
        events.add(Map.of("event", "done"));
    }

    static Map<String, ?> perform(String operation, JsonNode args) {
        switch (operation) {
            case "hello" -> {
                var operations = List.of("consumer.open", "consumer.seek", "consumer.pause", "consumer.resume", "consumer.commit", "consumer.subscribe",
                    "producer.open", "producer.send", "producer.transaction", "events");
                var features = List.of("keys", "headers", "timestamps", "timestamp-types", "tombstones", "compression", "reset-latest", "consumer-timeouts", "partitioner");
                return Map.of("protocol", 1, "name", "Java client", "version", AppInfoParser.getVersion(), "operations", operations, "features", features, "settings", SETTINGS);
            }
            case "consumer.open" -> later("ended", () -> consume(args));
            case "consumer.seek", "consumer.pause", "consumer.resume", "consumer.commit", "consumer.subscribe" -> calls.add(Map.entry(operation, args));
            case "producer.open" -> later("ended", () -> openProducer(args));
            case "producer.send" -> later("error", () -> send(args));
            case "producer.transaction" -> later("error", () -> transaction(args));
            default -> {
                var taken = new ArrayList<Map<String, ?>>();
                events.drainTo(taken);
                return Map.of("events", taken);
            }
        }
        return Map.of();
    }

    public static void main(String[] none) throws Exception {
        var json = new ObjectMapper();
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        var output = new PrintStream(System.out, true, UTF_8);
        for (String line; (line = input.readLine()) != null; ) {
            var request = json.readTree(line);
            var ok = perform(request.get("operation").asText(), request.get("args"));
            output.println(json.writeValueAsString(Map.of("id", request.get("id"), "ok", ok)));
        }
        System.exit(0);
    }
}
