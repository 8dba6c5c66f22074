import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.metadata.RemoveUserScramCredentialRecord;
import org.apache.kafka.common.metadata.UserScramCredentialRecord;
import org.apache.kafka.image.ScramDelta;
import org.apache.kafka.image.ScramImage;

/**
 * Replays the creation of two SCRAM users and the deletion of one, as a node does at its start. The names
 * have the same hash code, which fixes their order. The control deletes the second user instead of the first.
 */
public class Fault7 {
    public static void main(String[] args) {
        Comparison.run("users left: 1", isControl -> {
            ScramMechanism mechanism = ScramMechanism.SCRAM_SHA_256;
            ScramDelta delta = new ScramDelta(ScramImage.EMPTY);
            for (String user : List.of("user-Aa", "user-BB")) {
                delta.replay(new UserScramCredentialRecord().setName(user).setMechanism(mechanism.type()));
            }

            String deleted = isControl ? "user-BB" : "user-Aa";
            delta.replay(new RemoveUserScramCredentialRecord().setName(deleted).setMechanism(mechanism.type()));

            return "users left: " + delta.apply().mechanisms().getOrDefault(mechanism, Map.of()).size();
        });
    }
}
