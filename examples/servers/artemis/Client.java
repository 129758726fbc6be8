// Keeps words in a durable queue of Artemis, with its core client, and prints the operations for
// the checker "set". The arguments are the hosts, with commas between them, and "add" or "read".
import java.util.StringJoiner;
import java.util.UUID;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ActiveMQClient;
import org.apache.activemq.artemis.api.core.client.ClientSession;

final class Client {
  private static final String QUEUE = "words";
  // A send returns only when the broker has acknowledged it.
  private static final String OPTIONS =
      "blockOnDurableSend=true&callTimeout=3000&clientFailureCheckPeriod=1000&connectionTTL=4000"
          + "&connect-timeout-millis=1000&useEpoll=false&remotingThreads=1";

  private Client() {}

  private static void tell(String type, String operation, String value) {
    IO.println(
        "{\"type\": \"%s\", \"f\": \"%s\", \"value\": %s}".formatted(type, operation, value));
  }

  private static void add(ClientSession session) throws ActiveMQException, InterruptedException {
    var producer = session.createProducer(QUEUE);
    while (true) {
      String word = '"' + UUID.randomUUID().toString().substring(0, 8) + '"';
      var message = session.createMessage(true);
      message.getBodyBuffer().writeString(word);
      tell("invoke", "add", word);
      try {
        producer.send(message);
      } catch (ActiveMQException error) {
        tell("info", "add", word); // The broker may have stored the word.
        throw error;
      }
      tell("ok", "add", word);
      Thread.sleep(100);
    }
  }

  // It only browses, so a second attempt gets all messages again.
  private static void read(ClientSession session) throws ActiveMQException {
    var words = new StringJoiner(", ", "[", "]");
    tell("invoke", "read", "null");
    try {
      long count = session.queueQuery(SimpleString.of(QUEUE)).getMessageCount();
      var browser = session.createConsumer(QUEUE, true);
      session.start();
      for (; count > 0; count--) {
        var message = browser.receive(3000);
        if (message == null) {
          throw new ActiveMQException(count + " messages have not arrived");
        }
        words.add(message.getBodyBuffer().readString());
      }
    } catch (ActiveMQException error) {
      tell("fail", "read", "null");
      throw error;
    }
    tell("ok", "read", words.toString());
  }

  static void main(String[] arguments) throws Exception {
    String[] hosts = arguments[0].split(",");
    for (int attempt = 0; ; attempt++) {
      String url = "tcp://%s:61616?%s".formatted(hosts[attempt % hosts.length], OPTIONS);
      try (var locator = ActiveMQClient.createServerLocator(url);
          var factory = locator.createSessionFactory();
          var session = factory.createSession()) {
        if (arguments[1].equals("add")) {
          add(session);
        }
        read(session);
        System.exit(0);
      } catch (ActiveMQException error) {
        IO.println(error.getMessage());
        Thread.sleep(500);
      }
    }
  }
}
