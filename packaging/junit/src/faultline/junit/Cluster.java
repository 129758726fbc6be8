package faultline.junit;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Real brokers on free loopback ports, one process each. Their numbers begin at 1. */
public final class Cluster implements AutoCloseable {
  // Brokers outlive the command that starts them. This shell stops them when its input closes,
  // which also happens if the JVM is killed. A shutdown hook would miss that case. It waits for the
  // cluster's lock, because `down` fails beside another command.
  private static final String WATCHDOG =
      "read -r line; flock \"$1/lock\" true; exec \"$0\" cluster down --dir \"$1\" --timeout 5s";

  private final Path directory;
  private final Process watchdog;
  private String bootstrapServers;

  Cluster(Path directory) {
    this.directory = directory;
    // In a session of its own, the shell survives a signal to the JVM's process group.
    var shell = new ProcessBuilder(
        "setsid", "/bin/sh", "-c", WATCHDOG, Program.path().toString(), directory.toString());
    shell.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    try {
      watchdog = shell.start();
    } catch (IOException error) {
      throw new FaultlineException("Cannot start the shell that stops the cluster", error);
    }
  }

  void start(int brokers, String... settings) {
    var words = new ArrayList<>(List.of("up", "--brokers", Integer.toString(brokers)));
    // By default a new group waits 3 s for more members. A later --set overrides this one.
    words.addAll(List.of("--set", "group.initial.rebalance.delay.ms=0"));
    for (String setting : settings) words.addAll(List.of("--set", setting));
    control(words.toArray(String[] ::new));
    bootstrapServers = control("status", "--json").json().get("bootstrap").getAsString();
  }

  /** Returns the value for a client's bootstrap.servers. A restart does not change it. */
  public String bootstrapServers() { return bootstrapServers; }

  /** Returns the folder with the brokers' logs and data. It stays after the test. */
  public Path directory() { return directory; }

  /** Creates a topic with the cluster's default replication factor. */
  public void createTopic(String name, int partitions) {
    run(List.of("topic", "create", "-b", bootstrapServers, "--partitions=" + partitions, name));
  }

  /** Ends a broker with SIGKILL. */
  public void kill(int broker) { control("kill", Integer.toString(broker)); }

  /** Stops a broker if it runs, starts it, and waits until its replicas are in sync. */
  public void restart(int broker) { control("restart", Integer.toString(broker)); }

  /** Pauses a broker with SIGSTOP. */
  public void pause(int broker) { control("pause", Integer.toString(broker)); }

  /** Resumes a paused broker. */
  public void resume(int broker) { control("resume", Integer.toString(broker)); }

  /** Stops all brokers, and waits for them. The extension calls this after the test. */
  @Override
  public void close() {
    try {
      watchdog.getOutputStream().close();
    } catch (IOException error) {
      throw new FaultlineException("Cannot stop the cluster in " + directory, error);
    }
    watchdog.onExit().join();
  }

  // Parallel tests can share a cluster, and the program rejects two commands at once.
  private synchronized Call control(String... arguments) {
    var words = new ArrayList<>(List.of("cluster"));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--dir", directory.toString()));
    return run(words);
  }

  private static Call run(List<String> words) {
    Call call = Call.run(words, Map.of());
    if (call.status() != 0)
      throw call.error();
    return call;
  }
}
