// A source for Kafka Connect: task N writes 0, 1, 2, ... to partition N of topic "counted", and
// resumes from its stored offset.

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;

public class Counter extends SourceConnector {
  @Override public String version() { return "1"; }
  @Override public ConfigDef config() { return new ConfigDef(); }
  @Override public void start(Map<String, String> settings) {}
  @Override public void stop() {}
  @Override public Class<Counting> taskClass() { return Counting.class; }
  @Override
  public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> settings) {
    return ExactlyOnceSupport.SUPPORTED;
  }

  @Override public List<Map<String, String>> taskConfigs(int count) {
    return IntStream.range(0, count)
        .mapToObj(task -> Map.of("task", String.valueOf(task)))
        .toList();
  }

  public static class Counting extends SourceTask {
    private int task;
    private long next;

    @Override public String version() { return "1"; }
    @Override public void stop() {}

    @Override public void start(Map<String, String> settings) {
      task = Integer.parseInt(settings.get("task"));
      var stored = context.offsetStorageReader().offset(Map.of("task", task));
      next = stored == null ? 0 : (Long) stored.get("last") + 1;
    }

    @Override public List<SourceRecord> poll() throws InterruptedException {
      Thread.sleep(200);
      var records = new ArrayList<SourceRecord>();
      for (; records.size() < 100; next++) {
        records.add(new SourceRecord(Map.of("task", task), Map.of("last", next), "counted", task,
            Schema.INT64_SCHEMA, next));
      }
      return records;
    }
  }
}
