import java.io.File;
import java.io.FileReader;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes a record with each file of client settings, then one with a delegation token of that login. Any
 * failure ends the program.
 */
public class Logins {
  public static void main(String[] files) throws Exception {
    for (String file : files) {
      Properties settings = new Properties();
      settings.load(new FileReader(file));
      produce(settings);
      DelegationToken token;
      try (Admin admin = Admin.create(settings)) {
        token = admin.createDelegationToken().delegationToken().get();
      }
      if (settings.containsKey("ssl.keystore.location")) expectSubject(settings, token.tokenInfo().owner().getName());
      else produce(withToken(settings, token));
    }
  }

  static void produce(Properties settings) throws Exception {
    try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("orders", "tea")).get();
    }
  }

  static Properties withToken(Properties settings, DelegationToken token) {
    Properties changed = (Properties) settings.clone();
    changed.put("sasl.mechanism", "SCRAM-SHA-512");
    changed.put("sasl.jaas.config", String.format(
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\" tokenauth=\"true\";",
        token.tokenInfo().tokenId(), token.hmacAsBase64String()));
    return changed;
  }

  /** The broker must write the subject of a certificate as Java does. */
  static void expectSubject(Properties settings, String principal) throws Exception {
    KeyStore store = KeyStore.getInstance(
        new File(settings.getProperty("ssl.keystore.location")), settings.getProperty("ssl.keystore.password").toCharArray());
    String subject = ((X509Certificate) store.getCertificate("own")).getSubjectX500Principal().getName();
    if (!subject.equals(principal)) throw new AssertionError("The principal is " + principal + ", not " + subject);
  }
}
