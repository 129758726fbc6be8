// Prints an invoice for each order. It has one mistake, unless it gets the argument "fixed".
// It calls librdkafka directly, as the package Confluent.Kafka does.

using System.Runtime.InteropServices;

var settings = Kafka.rd_kafka_conf_new();
foreach (var setting in new[] { "bootstrap.servers=localhost:9092", "group.id=billing",
                                "auto.offset.reset=earliest", "enable.auto.commit=false" })
    Kafka.rd_kafka_conf_set(settings, setting.Split('=')[0], setting.Split('=')[1], 0, 0);
var consumer = Kafka.rd_kafka_new(Kafka.Consumer, settings, 0, 0);
Kafka.rd_kafka_poll_set_consumer(consumer);
var topics = Kafka.rd_kafka_topic_partition_list_new(1);
Kafka.rd_kafka_topic_partition_list_add(topics, "orders", -1);
Kafka.rd_kafka_subscribe(consumer, topics);

var isFixed = args.Contains("fixed");
while (true)
{
    var handle = Kafka.rd_kafka_consumer_poll(consumer, 1000);
    if (handle == 0) continue;
    var order = Marshal.PtrToStructure<Kafka.Message>(handle);
    if (order.Error == 0)
    {
        if (!isFixed) Kafka.rd_kafka_commit_message(consumer, handle, 0);
        await Task.Delay(5);
        Console.WriteLine("invoice for " + Marshal.PtrToStringUTF8(order.Value, (int)order.Length));
        if (isFixed) Kafka.rd_kafka_commit_message(consumer, handle, 0);
    }
    Kafka.rd_kafka_message_destroy(handle);
}

static class Kafka
{
    const string Library = "librdkafka.so.1";
    public const int Consumer = 1;

    public record struct Message(int Error, nint Topic, int Partition, nint Value, nint Length);

    [DllImport(Library)] public static extern nint rd_kafka_conf_new();
    [DllImport(Library)]
    public static extern int rd_kafka_conf_set(nint conf, string key, string value, nint error, nint size);
    [DllImport(Library)] public static extern nint rd_kafka_new(int kind, nint conf, nint error, nint size);
    [DllImport(Library)] public static extern int rd_kafka_poll_set_consumer(nint client);
    [DllImport(Library)] public static extern nint rd_kafka_topic_partition_list_new(int size);
    [DllImport(Library)]
    public static extern nint rd_kafka_topic_partition_list_add(nint list, string topic, int partition);
    [DllImport(Library)] public static extern int rd_kafka_subscribe(nint client, nint topics);
    [DllImport(Library)] public static extern nint rd_kafka_consumer_poll(nint client, int milliseconds);
    [DllImport(Library)] public static extern int rd_kafka_commit_message(nint client, nint message, int later);
    [DllImport(Library)] public static extern void rd_kafka_message_destroy(nint message);
}
