// A producer with drawn settings, and the calls that need no transaction.

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringSerializer;

final class Writer {
  private static final int SMALL_VALUE_BYTES = 200;

  final Settings settings;
  final Calls calls;
  final KafkaProducer<String, String> producer;
  final Lifetime lifetime;

  private final Draw draw;
  private final boolean transactional;
  // Null for close() without a timeout.
  private final Duration closeTimeout;
  private final Set<Delivery> deliveries = ConcurrentHashMap.newKeySet();

  // The callback of one record.
  private final class Delivery {
    private final Thread sender = Thread.currentThread();
    private final ProducerRecord<String, String> record;
    private Call call;

    Delivery(ProducerRecord<String, String> record) {
      this.record = record;
    }

    // delivery.timeout.ms counts from the return of send(), which the callback may precede. A
    // record that send() refuses has its callback at once, and so has no place in the order.
    synchronized Call begin(boolean accepted) {
      if (call != null) return call;
      call = calls.call("send callback")
                 .within(settings.number("delivery.timeout.ms"))
                 .declares(ApiException.class)
                 // close() and abortTransaction() fail the records that are left.
                 .declaresIf(transactional || closeTimeout != null, KafkaException.class)
                 .progressIf(showsProgress());
      if (accepted && record.partition() != null && keepsOrder()) {
        call.ordered(calls.client + "/" + record.topic() + "-" + record.partition());
      }
      return call.begin();
    }

    void end(RecordMetadata metadata, Exception error) {
      begin(Thread.currentThread() != sender).end(error);
      if (error == null) checkPartition(record, metadata);
      if (showsProgress()) lifetime.works(error == null);
      deliveries.remove(this);
    }

    private boolean showsProgress() {
      return !transactional && (record.value() == null || isSmall(record.value()));
    }
  }

  Writer(Draw draw, Settings settings) {
    this.draw = draw;
    this.settings = settings;
    transactional = settings.values.containsKey("transactional.id");
    closeTimeout = draw.oneIn(2) ? null : Duration.ofMillis(draw.scale(0, 5000));
    calls = new Calls(settings, settings.backoffMs(),
        settings.number("delivery.timeout.ms") + maxBlockMs() + settings.reconnectsMs());
    producer = new KafkaProducer<>(settings.values, new StringSerializer(), new StringSerializer());
    lifetime = new Lifetime(draw, 20_000);
  }

  static Settings drawSettings(Draw draw, boolean idempotent) {
    var settings = new Settings(draw, ProducerConfig.configDef()).drawNetwork();
    settings.set("enable.idempotence", idempotent)
        .set("max.block.ms", draw.oneIn(8) ? draw.scale(0, 500) : draw.scale(500, 8000))
        .maybe("linger.ms", draw.scale(0, 2000))
        .maybe("batch.size", draw.scale(0, 1 << 16))
        .maybe("max.request.size", draw.scale(1024, 1 << 21))
        .maybe("retries", draw.scale(idempotent ? 1 : 0, 10))
        .maybe("max.in.flight.requests.per.connection", draw.between(1, idempotent ? 5 : 20))
        .maybe("compression.type", draw.of("gzip", "lz4", "snappy", "zstd"))
        .maybe("metadata.max.idle.ms", draw.scale(5000, 20_000))
        .maybe("partitioner.ignore.keys", true)
        .maybe("partitioner.adaptive.partitioning.enable", false)
        .maybe("partitioner.availability.timeout.ms", draw.scale(0, 2000));
    if (!idempotent) settings.set("acks", draw.of("0", "1", "all"));
    long leastDeliveryMs = settings.number("linger.ms") + settings.number("request.timeout.ms");
    int leastMemory = (int) Math.max(settings.number("batch.size"), 1024);
    return settings.set("delivery.timeout.ms", (int) leastDeliveryMs + draw.scale(0, 8000))
        .maybe("buffer.memory", draw.scale(leastMemory, 1 << 22));
  }

  long maxBlockMs() {
    return settings.number("max.block.ms");
  }

  // Returns false if send() has thrown.
  boolean send(String topic) {
    int bytes = draw.oneIn(30) ? draw.scale(1, 100_000) : draw.scale(0, SMALL_VALUE_BYTES);
    var record = new ProducerRecord<>(topic, draw.oneIn(4) ? null : draw.between(0, 2),
        draw.oneIn(2) ? null : "key-" + draw.between(0, 9),
        draw.oneIn(20) ? null : "v".repeat(bytes));
    if (draw.oneIn(5)) record.headers().add("header", draw.oneIn(2) ? null : new byte[8])
    ;

    var delivery = new Delivery(record);
    deliveries.add(delivery);
    var sent = calls.call("send")
                   .within(maxBlockMs())
                   .declaresIf(transactional, KafkaException.class)
                   .get(() -> producer.send(record, delivery::end));
    if (sent.ok()) {
      delivery.begin(true);
    } else {
      deliveries.remove(delivery);
    }
    return sent.ok();
  }

  void flush() {
    calls.call("flush").within(settings.number("delivery.timeout.ms")).run(producer::flush);
    expectNoDeliveries("flush() returns after the callbacks of all earlier records");
  }

  void partitionsFor(String topic) {
    calls.call("partitionsFor")
        .within(maxBlockMs())
        .declares(TimeoutException.class)
        .get(() -> producer.partitionsFor(topic));
  }

  void expectNoDeliveries(String promise) {
    if (!deliveries.isEmpty()) calls.broken(promise, deliveries.size() + " callbacks are missing");
  }

  // close() waits only for requests. `needsRequests` says whether a transaction may need some.
  void close(boolean needsRequests) {
    var call = calls.call("close");
    if (!needsRequests && deliveries.isEmpty() && requestsInFlight() == 0) {
      call = calls.call("close of an idle producer").within(0);
    } else if (closeTimeout != null) {
      call.within(closeTimeout.toMillis());
    } else {
      call.progress();
    }
    call.run(closeTimeout == null ? producer::close : () -> producer.close(closeTimeout));
    calls.closed();
  }

  private double requestsInFlight() {
    for (var metric : producer.metrics().values()) {
      if (metric.metricName().name().equals("requests-in-flight")) {
        return (Double) metric.metricValue();
      }
    }
    throw new IllegalStateException("the producer lacks the metric requests-in-flight");
  }

  private static boolean isSmall(String value) {
    return value.length() <= SMALL_VALUE_BYTES;
  }

  // The document of `retries` warns that other settings let a batch overtake another.
  private boolean keepsOrder() {
    return settings.is("enable.idempotence", true)
        || settings.is("max.in.flight.requests.per.connection", 1);
  }

  private void checkPartition(ProducerRecord<String, String> record, RecordMetadata metadata) {
    if (record.partition() != null && record.partition() != metadata.partition()) {
      calls.broken("a record goes to the partition that it names",
          metadata + ", expected partition " + record.partition());
    }
  }
}
