// Copies a file through a topic with a distributed worker of Kafka Connect: FileCopy SERVER OWN. The source
// is exactly-once. The worker runs twice, so that it also finds its topics, connectors and offsets.
// ../../workloads.ts says what it prints.
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.http.*;
import java.nio.file.*;
import java.util.*;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.runtime.Connect;

public class FileCopy {
  static String server;
  static String own;
  static Path source;
  static Path sink;

  public static void main(String[] arguments) throws Exception {
    server = arguments[0];
    own = arguments[1];
    source = Files.createTempFile("source", ".txt");
    sink = Files.createTempFile("sink", ".txt");
    Calls.show("firstRun", () -> copy(true, "a", "b"));
    Calls.show("secondRun", () -> copy(false, "c", "d"));
    Runtime.getRuntime().halt(0);
  }

  static Connect<?> startWorker() {
    var converter = "org.apache.kafka.connect.storage.StringConverter";
    var settings = new HashMap<>(Map.of("bootstrap.servers", server, "group.id", own, "listeners", "http://127.0.0.1:0",
        "key.converter", converter, "value.converter", converter, "plugin.discovery", "service_load",
        "exactly.once.source.support", "enabled", "offset.flush.interval.ms", "200",
        "offset.storage.partitions", "2", "status.storage.partitions", "2"));
    for (var kind : List.of("config", "offset", "status")) {
      settings.put(kind + ".storage.topic", own + "-" + kind);
      settings.put(kind + ".storage.replication.factor", "1");
    }
    return new ConnectDistributed().startConnect(settings);
  }

  static void create(Connect<?> worker, String name, Map<String, String> settings) throws Exception {
    var request = HttpRequest.newBuilder(worker.rest().serverUrl().resolve("connectors/" + own + "-" + name + "/config"))
        .header("Content-Type", "application/json")
        .PUT(HttpRequest.BodyPublishers.ofString(new ObjectMapper().writeValueAsString(settings)));
    var response = HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 201) throw new IllegalStateException(response.body());
  }

  /** Appends the lines to the source, and returns the text of the sink once it has the last one. */
  static String copy(boolean isFirst, String... lines) throws Exception {
    Files.write(source, List.of(lines), StandardOpenOption.APPEND);
    var worker = startWorker();
    if (isFirst) {
      create(worker, "source", Map.of("connector.class", "FileStreamSource", "file", source.toString(), "topic", own,
          "exactly.once.support", "required", "topic.creation.default.partitions", "1", "topic.creation.default.replication.factor", "1"));
      create(worker, "sink", Map.of("connector.class", "FileStreamSink", "file", sink.toString(), "topics", own,
          "consumer.override.isolation.level", "read_committed", "consumer.override.metadata.max.age.ms", "500"));
    }
    while (!Files.readAllLines(sink).contains(lines[lines.length - 1])) Thread.sleep(100);
    worker.stop();
    worker.awaitStop();
    return String.join(" ", Files.readAllLines(sink));
  }
}
