// Shows how a real Apache Kafka 4.4.0 mishandles legal requests. README.md explains each case.
// It starts one node on free ports of the loopback interface. Nothing of Faultline takes part.
//
// usage: java -cp "$KAFKA_LIBS/*" OddRequests.java
import module java.base;

import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.common.serialization.StringDeserializer;

final String host = "127.0.0.1";
int brokerPort;
int controllerPort;

void main() throws Exception {
  System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
  Path folder = Files.createTempDirectory("odd-requests");
  Process node = start(folder);
  try (Admin admin = Admin.create(Map.of("bootstrap.servers", host + ":" + brokerPort))) {
    var patient = new CreateTopicsOptions().timeoutMs(180_000);
    admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)), patient).all().get();
    joinWithOneProtocolTwice(admin);
    listOffsetsOfMissingPartitions(admin);
    alterOneResourceTwice();
    askTheController();
    describeTheEmptyName();
    addVoterWithoutListenerName(node);
  } finally {
    node.destroyForcibly().waitFor();
    try (Stream<Path> files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
    }
  }
}

void joinWithOneProtocolTwice(Admin admin) throws Exception {
  Map<String, Object> settings = Map.of("bootstrap.servers", host + ":" + brokerPort,
      "group.id", "billing", "group.protocol", "classic", "session.timeout.ms", 6000,
      "heartbeat.interval.ms", 1000, "max.poll.interval.ms", 6000);
  var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
  consumer.subscribe(List.of("orders"));
  while (consumer.assignment().isEmpty()) consumer.poll(Duration.ofMillis(100));
  IO.println("1. a consumer has " + consumer.assignment());

  var join = new JoinGroupRequestData().setGroupId("billing").setProtocolType("consumer")
      .setSessionTimeoutMs(6000).setRebalanceTimeoutMs(6000);
  byte[] noTopics = {0, 0, 0, 0, 0, 0, -1, -1, -1, -1};
  for (int i = 0; i < 2; i++) {
    join.protocols().add(new JoinGroupRequestProtocol().setName("range").setMetadata(noTopics));
  }
  var response = CompletableFuture.supplyAsync(() -> send(brokerPort, join, 3));
  var thrown = new TreeSet<String>();
  while (!response.isDone()) {
    try {
      consumer.poll(Duration.ofMillis(100));
    } catch (KafkaException e) {
      thrown.add(e.getClass().getSimpleName());
      Thread.sleep(500);
    }
  }
  IO.println("   JoinGroup with \"range\" twice: " + response.get());
  IO.println("   the consumer's poll() has thrown " + thrown);
  var group = admin.describeConsumerGroups(List.of("billing")).all().get().get("billing");
  IO.println("   the group is " + group.groupState());
  consumer.close(org.apache.kafka.clients.consumer.CloseOptions.timeout(Duration.ZERO));
}

void listOffsetsOfMissingPartitions(Admin admin) throws Exception {
  IO.println("2. Admin.listShareGroupOffsets");
  // The first call creates the internal topic of share groups.
  for (int index : new int[] {0, 0, 1, -1}) {
    var partition = new TopicPartition("orders", index);
    var spec = new ListShareGroupOffsetsSpec().topicPartitions(List.of(partition));
    long began = System.nanoTime();
    Object result;
    try {
      result = admin.listShareGroupOffsets(Map.of("workers", spec)).all().get();
    } catch (ExecutionException e) {
      result = e.getCause();
    }
    IO.println("   %s, after %d s: %s"
        .formatted(partition, (System.nanoTime() - began) / 1_000_000_000, result));
  }
}

void alterOneResourceTwice() {
  var request = new AlterConfigsRequestData().setValidateOnly(true);
  for (int i = 0; i < 2; i++) {
    request.resources().add(new AlterConfigsRequestData.AlterConfigsResource()
        .setResourceType((byte) 2).setResourceName("orders"));
  }
  IO.println("3. AlterConfigs with one topic twice: " + send(brokerPort, request, 2));
}

void askTheController() {
  var users = new DescribeUserScramCredentialsRequestData();
  IO.println("4. DescribeUserScramCredentials at the controller: "
      + send(controllerPort, users, 0));
  var tokens = new DescribeDelegationTokenRequestData();
  IO.println("   DescribeDelegationToken at the controller: " + send(controllerPort, tokens, 3));
}

void describeTheEmptyName() {
  var request = new DescribeTopicPartitionsRequestData();
  request.topics().add(new DescribeTopicPartitionsRequestData.TopicRequest().setName(""));
  IO.println("5. DescribeTopicPartitions with the name \"\": " + send(brokerPort, request, 0));
}

void addVoterWithoutListenerName(Process node) throws Exception {
  var request = new AddRaftVoterRequestData().setClusterId(null).setTimeoutMs(1000).setVoterId(7)
      .setVoterDirectoryId(Uuid.randomUuid());
  request.listeners().add(
      new AddRaftVoterRequestData.Listener().setName("").setHost(host).setPort(1));
  IO.println("6. AddRaftVoter with an empty listener name: " + send(brokerPort, request, 0));
  IO.println(node.waitFor(30, TimeUnit.SECONDS)
      ? "   the node has exited with status " + node.exitValue() : "   the node is running");
}

// Returns the error codes of the response, or why there is none.
String send(int port, ApiMessage request, int version) {
  var header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "odd", 1);
  ByteBuffer frame =
      RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
  try (var socket = new Socket(host, port)) {
    socket.setSoTimeout(30_000);
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(frame.remaining());
    out.write(frame.array(), frame.position(), frame.remaining());
    var in = new DataInputStream(socket.getInputStream());
    var response = AbstractResponse.parseResponse(
        ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    return response instanceof DescribeUserScramCredentialsResponse users
        ? Errors.forCode(users.data().errorCode()).name()
        : response.errorCounts().keySet().toString();
  } catch (SocketTimeoutException e) {
    return "no response in 30 s";
  } catch (IOException e) {
    return "the connection was closed";
  }
}

Process start(Path folder) throws Exception {
  InetAddress loopback = InetAddress.getByName(host);
  try (var one = new ServerSocket(0, 1, loopback); var two = new ServerSocket(0, 1, loopback)) {
    brokerPort = one.getLocalPort();
    controllerPort = two.getLocalPort();
  }
  String settings = Files.writeString(folder.resolve("server.properties"), """
      process.roles=broker,controller
      node.id=0
      controller.listener.names=CONTROLLER
      controller.quorum.voters=0@%1$s:%3$d
      listeners=PLAINTEXT://%1$s:%2$d,CONTROLLER://%1$s:%3$d
      log.dirs=%4$s/logs
      offsets.topic.replication.factor=1
      offsets.topic.num.partitions=1
      share.coordinator.state.topic.replication.factor=1
      share.coordinator.state.topic.min.isr=1
      share.coordinator.state.topic.num.partitions=1
      """.formatted(host, brokerPort, controllerPort, folder)).toString();
  java("kafka.tools.StorageTool", "format", "--cluster-id", Uuid.randomUuid().toString(),
      "--config", settings).waitFor();
  return java("kafka.Kafka", settings);
}

Process java(String... arguments) throws IOException {
  var command = new ArrayList<>(List.of("java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "-cp",
      System.getProperty("java.class.path")));
  command.addAll(List.of(arguments));
  return new ProcessBuilder(command).redirectErrorStream(true)
      .redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
}
