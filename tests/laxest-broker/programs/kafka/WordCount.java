// Counts words with Kafka Streams, exactly once: WordCount SERVER OWN. It runs twice, so that it also finds
// its internal topics and restores its store. ../../workloads.ts says what it prints.
import java.nio.file.Files;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

public class WordCount {
  static String server;
  static String own;

  public static void main(String[] arguments) throws Exception {
    server = arguments[0];
    own = arguments[1];
    var topics = List.of(new NewTopic(own + "-lines", 2, (short) 1), new NewTopic(own + "-counts", 1, (short) 1));
    Admin.create(Map.of("bootstrap.servers", server)).createTopics(topics).all().get();
    var counts = Calls.consumer(server);
    counts.assign(List.of(new TopicPartition(own + "-counts", 0)));
    Calls.show("firstRun", () -> count(counts, "a b", "b c"));
    Calls.show("secondRun", () -> count(counts, "a c", "c d"));
    System.exit(0);
  }

  static Topology topology() {
    var text = Serdes.String();
    var builder = new StreamsBuilder();
    builder.stream(own + "-lines", Consumed.with(text, text))
        .flatMapValues(line -> List.of(line.split(" ")))
        .groupBy((key, word) -> word, Grouped.with(text, text))
        .count(Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("counts")).withCachingDisabled())
        .toStream()
        .mapValues(count -> count.toString())
        .to(own + "-counts", Produced.with(text, text));
    return builder.build();
  }

  /** Returns each new count of the four words in these lines. */
  static List<String> count(KafkaConsumer<String, String> counts, String... lines) throws Exception {
    try (var producer = Calls.producer(server)) {
      for (int i = 0; i < lines.length; i++) producer.send(new ProducerRecord<>(own + "-lines", i, null, lines[i]));
    }
    var settings = new Properties();
    settings.putAll(Map.of("bootstrap.servers", server, "application.id", own, "processing.guarantee", "exactly_once_v2",
        "repartition.purge.interval.ms", 100, "state.dir", Files.createTempDirectory("state").toString()));
    var streams = new KafkaStreams(topology(), settings);
    var failure = new AtomicReference<Throwable>();
    streams.setUncaughtExceptionHandler(error -> {
      failure.set(error);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.start();

    var read = new ArrayList<String>();
    while (read.size() < 4) {
      if (failure.get() != null) throw new IllegalStateException(failure.get());
      for (var record : counts.poll(Duration.ofMillis(200))) read.add(record.key() + "=" + record.value());
    }
    streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
    return read;
  }
}
