// Connects the Java client of Apache Kafka with ktck. Each line of standard input is one operation; no operation waits for a broker.
// It needs kafka-clients and jackson-databind on the class path.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.AppInfoParser;

public class ClientAdapter {
    static final BlockingQueue<Map<String, ?>> events = new LinkedBlockingQueue<>();
    /** The calls of the library may block, so they run on one other thread, in their order. */
    static final ExecutorService worker = Executors.newSingleThreadExecutor();
    static KafkaProducer<String, String> producer;
    static boolean isInitialised;

    static void later(String failure, Runnable work) {
        worker.execute(() -> {
            try {
                work.run();
            } catch (RuntimeException error) {
                events.add(Map.of("event", failure, "message", error.toString()));
            }
        });
    }

    static Map<String, Object> common(JsonNode args) {
        return new HashMap<>(Map.of(
            "bootstrap.servers", args.get("bootstrap").asText(),
            "retry.backoff.ms", args.get("retryBackoffMs").asInt(),
            "metadata.max.age.ms", args.get("metadataMaxAgeMs").asInt(),
            "metric.reporters", ""));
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
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(args.get("topic").asText()));
        while (true) {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
                var event = new HashMap<String, Object>(Map.of("event", "record", "partition", record.partition(), "offset", record.offset()));
                event.put("value", record.value());
                events.add(event);
            }
        }
    }

    static void openProducer(JsonNode args) {
        var config = common(args);
        config.putAll(Map.of(
            "acks", "all",
            "enable.idempotence", args.get("idempotent").asBoolean(),
            "request.timeout.ms", args.get("requestTimeoutMs").asInt(),
            "delivery.timeout.ms", args.get("deliveryTimeoutMs").asInt()));
        if (args.hasNonNull("transactionalId")) config.put("transactional.id", args.get("transactionalId").asText());
        producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    static void send(JsonNode args) {
        for (var each : args.get("records")) {
            var value = each.get("value").asText();
            try {
                producer.send(new ProducerRecord<>(args.get("topic").asText(), each.get("partition").asInt(), null, value), (stored, error) ->
                    events.add(error == null
                        ? Map.of("event", "sent", "value", value, "offset", stored.offset())
                        : Map.of("event", "failed", "value", value, "message", error.toString())));
            } catch (RuntimeException error) {
                events.add(Map.of("event", "failed", "value", value, "message", error.toString()));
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
                var operations = List.of("consumer.open", "producer.open", "producer.send", "producer.transaction", "events");
                return Map.of("protocol", 1, "name", "Java client", "version", AppInfoParser.getVersion(), "operations", operations);
            }
            case "consumer.open" -> later("ended", () -> consume(args));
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
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var request = json.readTree(line);
            var ok = perform(request.get("operation").asText(), request.get("args"));
            System.out.println(json.writeValueAsString(Map.of("id", request.get("id"), "ok", ok)));
        }
        System.exit(0);
    }
}
