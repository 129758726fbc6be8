// These listeners of Spring for Apache Kafka print their records. The argument chooses one.
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.*;
import org.springframework.util.backoff.FixedBackOff;

public class Spring {
  // The listener fails once for the record in the middle of a batch. The error handler commits the
  // records before it.
  @EnableKafka
  public static class Batch {
    final Set<String> failed = new HashSet<>();

    @KafkaListener(id = "published", topics = "in", batch = "true")
    public void handle(List<String> values) {
      for (int index = 0; index < values.size(); index++) {
        if (index > 0 && index == values.size() / 2 && failed.add(values.get(index))) {
          throw new BatchListenerFailedException("the listener fails once", index);
        }
        System.out.println(values.get(index));
        Common.sleep(100);
      }
    }
  }

  // The listener always fails for ten records in a row, and the recoverer prints those.
  // The symptom is that the recoverer gets a record while an earlier failed record of the partition
  // has been skipped.
  @EnableKafka
  public static class Async implements ConsumerSeekAware {
    static final Map<Integer, TreeSet<Long>> failed = new HashMap<>();
    // A retry also repeats later records, at moments that differ from run to run.
    static final Set<Object> printed = new HashSet<>();

    static TreeSet<Long> failedOffsets(ConsumerRecord<?, ?> record) {
      return failed.computeIfAbsent(record.partition(), partition -> new TreeSet<>());
    }

    @KafkaListener(id = "published", topics = "in")
    public CompletableFuture<Void> handle(ConsumerRecord<String, String> record) {
      Common.sleep(100);
      if (record.value().startsWith("record-02")) {
        failedOffsets(record).add(record.offset());
        return CompletableFuture.failedFuture(
            new IllegalStateException("the listener always fails"));
      }
      if (printed.add(record.value())) System.out.println(record.value());
      return CompletableFuture.completedFuture(null);
    }

    static void recover(ConsumerRecord<?, ?> record, Exception error) {
      Long skipped = failedOffsets(record).lower(record.offset());
      if (skipped != null)
        Common.leave(
            "offset " + skipped + " of partition " + record.partition() + " was skipped", true);
      failedOffsets(record).remove(record.offset());
      if (printed.add(record.value())) System.out.println(record.value());
    }

    @Override
    public void onPartitionsAssigned(
        Map<TopicPartition, Long> positions, ConsumerSeekCallback callback) {
      failed.clear();
    }
  }

  public static void main(String[] arguments) {
    boolean isBatch = arguments[0].equals("batch");
    var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
    factory.setConsumerFactory(
        new DefaultKafkaConsumerFactory<>(Common.consumerSettings(Map.of())));
    factory.getContainerProperties().setSyncCommitTimeout(Duration.ofSeconds(2));
    factory.getContainerProperties().setPollTimeout(500);
    if (isBatch) {
      factory.setCommonErrorHandler(
          new DefaultErrorHandler(new FixedBackOff(100, FixedBackOff.UNLIMITED_ATTEMPTS)));
    } else {
      factory.setCommonErrorHandler(
          new DefaultErrorHandler(Async::recover, new FixedBackOff(100, 2)));
      factory.getContainerProperties().setAckMode(ContainerProperties.AckMode.MANUAL);
      factory.getContainerProperties().setIdleBetweenPolls(1000);
    }
    var context = new AnnotationConfigApplicationContext();
    context.registerBean("kafkaListenerContainerFactory",
        ConcurrentKafkaListenerContainerFactory.class, () -> factory);
    context.register(isBatch ? Batch.class : Async.class);
    context.refresh();
    var container =
        context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainer("published");
    while (container.isRunning() && container.isInExpectedState()) Common.sleep(1000);
    Common.leave("the container has stopped", false);
  }
}
