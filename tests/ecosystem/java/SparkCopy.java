// Writes topic "numbers", and copies it to "batch" by a batch query and to "stream" by a streaming
// one.
// Arguments: BOOTSTRAP COUNT.

import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

public class SparkCopy {
  public static void main(String[] arguments) throws Exception {
    var spark = SparkSession.builder().master("local[2]").config("spark.ui.enabled", false)
        .config("spark.driver.host", "127.0.0.1").getOrCreate();
    var cluster = Map.of("kafka.bootstrap.servers", arguments[0]);
    long count = Long.parseLong(arguments[1]);

    spark.range(count).selectExpr("string(id) AS key", "string(id) AS value")
        .write().format("kafka").options(cluster).option("topic", "numbers").save();
    spark.read()
        .format("kafka")
        .options(cluster)
        .option("subscribe", "numbers")
        .load()
        .select("value")
        .write()
        .format("kafka")
        .options(cluster)
        .option("topic", "batch")
        .save();
    spark.readStream()
        .format("kafka")
        .options(cluster)
        .option("subscribe", "numbers")
        .option("startingOffsets", "earliest")
        .option("maxOffsetsPerTrigger", count / 3)
        .load()
        .select("value")
        .writeStream()
        .format("kafka")
        .options(cluster)
        .option("topic", "stream")
        .option("checkpointLocation", "checkpoints")
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
    spark.stop();
  }
}
