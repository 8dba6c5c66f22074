// The calls of the Java admin client that ask every broker: Lists SERVER OWN. ../../workloads.ts says what
// they print.
import java.util.Map;
import org.apache.kafka.clients.admin.*;

public class Lists {
  public static void main(String[] arguments) throws Exception {
    var admin = Admin.create(Map.of("bootstrap.servers", arguments[0], "default.api.timeout.ms", 10_000, "request.timeout.ms", 10_000));
    Calls.show("listGroups", () -> admin.listGroups().all().get().stream().map(GroupListing::groupId).filter("readers"::equals).toList());
    Calls.show("listTransactions", () -> admin.listTransactions().all());
    System.exit(0);
  }
}
