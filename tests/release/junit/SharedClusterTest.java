// These tests share the cluster of their class. test_junit.py adds them to the example project.

import static org.junit.jupiter.api.Assertions.assertTrue;

import faultline.junit.Cluster;
import faultline.junit.Faultline;
import faultline.junit.FaultlineExtension;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(FaultlineExtension.class)
class SharedClusterTest {
  private static Cluster cluster;

  @BeforeAll
  static void start(Faultline faultline) {
    cluster = faultline.cluster(1);
  }

  // Each test gets a Faultline of its own, whose end must not stop the cluster of the class.
  @Test
  void pausesAndResumes(Faultline unused) throws Exception {
    cluster.pause(1);
    assertState("paused");
    cluster.resume(1);
    assertState("running");
  }

  @Test
  void takesCommandsFromTwoThreads(Faultline unused) throws Exception {
    assertState("running");
    var other = CompletableFuture.runAsync(() -> cluster.restart(1));
    cluster.restart(1);
    other.join();
  }

  private static void assertState(String state) throws Exception {
    var command = new ProcessBuilder("target/faultline/bin/faultline", "cluster", "status",
        "--json", "--dir", cluster.directory().toString());
    String status = new String(command.start().getInputStream().readAllBytes());
    assertTrue(status.contains("\"state\": \"" + state + "\""), status);
  }
}
