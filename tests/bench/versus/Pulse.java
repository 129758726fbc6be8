// pulse.py with the Java client: the same arguments, input and output. On Linux, System.nanoTime()
// is CLOCK_MONOTONIC.

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

public class Pulse {
  public static void main(String[] arguments) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", arguments[0]);
    while (System.in.read() >= 0) {
      var producer =
          new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
      while (System.in.available() == 0 && !System.out.checkError()) {
        for (int partition = 0; partition < Integer.parseInt(arguments[2]); partition++)
          send(producer, arguments[1], partition);
        Thread.sleep(10);
      }
      System.in.read();
      producer.close(Duration.ZERO);
    }
  }

  static void send(KafkaProducer<byte[], byte[]> producer, String topic, int partition) {
    long sent = System.nanoTime();
    producer.send(
        new ProducerRecord<>(topic, partition, null, new byte[100]), (metadata, error) -> {
          if (error == null) System.out.println(partition + " " + sent + " " + System.nanoTime());
        });
  }
}
