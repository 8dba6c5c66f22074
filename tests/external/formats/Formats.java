import com.fasterxml.jackson.databind.*;
import java.io.File;
import java.security.*;
import java.security.cert.Certificate;
import java.util.*;
import javax.net.ssl.*;
import org.apache.kafka.common.config.*;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads each input of the first file as Kafka does, and writes the results to the second. A refusal is null.
 */
public class Formats {
  public static void main(String[] files) throws Exception {
    var json = new ObjectMapper();
    var results = new ArrayList<Object>();
    for (String[] input : json.readValue(new File(files[0]), String[][].class)) {
      try {
        results.add(read(input));
      } catch (Exception refused) {
        results.add(null);
      }
    }
    json.writeValue(new File(files[1]), results);
  }

  static Object read(String[] input) throws Exception {
    return switch (input[0]) {
      case "properties" -> lines(Utils.loadProps(input[1]));
      case "variables" -> new AbstractConfig(new ConfigDef(), Utils.loadProps(input[1]), false).originals().get("value");
      // Kafka takes a sign for an option without a name. The copy refuses it, as our reader does.
      case "jaas" -> lines(Map.copyOf(login(input[1]).configurationEntries().get(0).getOptions()));
      case "key" -> key(store(input), input[3].toCharArray());
      case "trust" -> trusted(store(input));
      default -> user(input[1], input[2]);
    };
  }

  /** No object: JSON.parse of Node.js 24 can confuse names that have escapes. */
  static List<String> lines(Map<?, ?> map) {
    return map.entrySet().stream().map(entry -> entry.getKey() + " -> " + entry.getValue()).sorted().toList();
  }

  static JaasContext login(String text) {
    return JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(text)));
  }

  static KeyStore store(String[] input) throws Exception {
    return KeyStore.getInstance(new File(input[1]), input[2].toCharArray());
  }

  static List<String> key(KeyStore store, char[] password) throws Exception {
    for (String alias : Collections.list(store.aliases())) {
      if (!store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) continue;
      store.getKey(alias, password);
      return encoded(store.getCertificateChain(alias));
    }
    return null;
  }

  static List<String> trusted(KeyStore store) throws Exception {
    var factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(store);
    return encoded(((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()).stream().sorted().toList();
  }

  static List<String> encoded(Certificate[] certificates) throws Exception {
    var texts = new ArrayList<String>();
    for (var certificate : certificates) texts.add(Base64.getEncoder().encodeToString(certificate.getEncoded()));
    return texts;
  }

  static String user(String keysUrl, String token) {
    System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", keysUrl);
    var settings = Map.of("sasl.oauthbearer.jwks.endpoint.url", keysUrl, "sasl.oauthbearer.expected.audience", "kafka");
    var validator = new BrokerJwtValidator();
    var values = new AbstractConfig(new ConfigDef().withClientSaslSupport(), settings, false).values();
    validator.configure(values, "OAUTHBEARER", login("a.B required;").configurationEntries());
    return validator.validate(token).principalName();
  }
}
