// This Reactor Kafka receiver defers its commits. Its pipeline is slow, so it holds unacknowledged
// records during a rebalance.
import java.time.Duration;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;
import reactor.kafka.receiver.KafkaReceiver;
import reactor.kafka.receiver.ReceiverOptions;

public class Reactor {
  public static void main(String[] arguments) {
    // A failed commit ends the program, because the retry of a deferred commit has a bug of its own
    // (issue 304).
    var options = ReceiverOptions.<String, String>create(Common.consumerSettings(Map.of()))
                      .maxDeferredCommits(8)
                      .commitInterval(Duration.ofSeconds(2))
                      .maxCommitAttempts(1)
                      .subscription(List.of("in"));
    try {
      KafkaReceiver.create(options).receive()
          .concatMap(record -> Mono.just(record).delayElement(Duration.ofMillis(300)))
          .doOnNext(record -> {
            System.out.println(record.value());
            record.receiverOffset().acknowledge();
          })
          .blockLast();
    } catch (RuntimeException error) {
      Common.leave(error, false);
    }
  }
}
