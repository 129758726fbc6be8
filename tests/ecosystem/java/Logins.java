// Logs in with the Java client. tests/ecosystem/security.py describes the argument and the output.

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class Logins {
  static final String SECURITY = "org.apache.kafka.common.security.";

  static Map<String, Object> settings(JsonNode attempt) {
    var settings =
        new HashMap<String, Object>(Map.of("bootstrap.servers", attempt.get("bootstrap").asText(),
            "security.protocol", attempt.get("protocol").asText(), "ssl.truststore.type", "PEM",
            "ssl.truststore.location", attempt.get("authority").asText()));
    if (attempt.has("keystore")) {
      settings.putAll(Map.of(
          "ssl.keystore.type", "PEM", "ssl.keystore.location", attempt.get("keystore").asText()));
      return settings;
    }
    var mechanism = attempt.get("mechanism").asText();
    settings.put("sasl.mechanism", mechanism);
    if (attempt.has("token_file")) {
      var url = "file:" + attempt.get("token_file").asText();
      System.setProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls", url);
      settings.put("sasl.oauthbearer.token.endpoint.url", url);
      settings.put("sasl.login.callback.handler.class",
          SECURITY + "oauthbearer.OAuthBearerLoginCallbackHandler");
      settings.put("sasl.jaas.config", SECURITY + "oauthbearer.OAuthBearerLoginModule required;");
    } else {
      var module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
      settings.put("sasl.jaas.config",
          SECURITY + module + " required username=" + attempt.get("user")
              + " password=" + attempt.get("password") + ";");
    }
    return settings;
  }

  static List<String> writeAndRead(JsonNode attempt) throws Exception {
    var topic = attempt.get("topic").asText();
    var count = attempt.get("count").asInt();
    var member = settings(attempt);
    member.putAll(
        Map.of("group.id", topic, "auto.offset.reset", "earliest", "enable.auto.commit", "false"));
    var values = new ArrayList<String>();
    try (var producer = new KafkaProducer<>(
             settings(attempt), new StringSerializer(), new StringSerializer())) {
      producer.partitionsFor(topic);
      try (var consumer =
               new KafkaConsumer<>(member, new StringDeserializer(), new StringDeserializer())) {
        consumer.subscribe(List.of(topic));
        for (int number = 0; values.size() < count; number++) {
          if (number < count)
            producer.send(new ProducerRecord<>(topic, "" + number, "" + number)).get();
          Thread.sleep(100);
          for (var record : consumer.poll(Duration.ofMillis(10))) values.add(record.value());
        }
        consumer.commitSync();
      }
    }
    return values;
  }

  public static void main(String[] arguments) throws Exception {
    var json = new ObjectMapper();
    for (var attempt : json.readTree(new File(arguments[0]))) {
      Map<String, Object> outcome;
      try {
        outcome = Map.of("values", writeAndRead(attempt));
      } catch (Exception error) {
        outcome = Map.of("error", error + ": " + error.getCause());
      }
      System.out.println(json.writeValueAsString(outcome));
    }
  }
}
