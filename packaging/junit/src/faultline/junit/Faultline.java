package faultline.junit;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Starts the applications and clusters of a test. {@link FaultlineExtension} supplies it. */
public final class Faultline {
  private final String testName;
  private final List<Application> applications = new CopyOnWriteArrayList<>();
  private final List<Cluster> clusters = new CopyOnWriteArrayList<>();

  // Without a UTF-8 locale, as in many containers, Java rejects a path that is not ASCII.
  Faultline(String testName) { this.testName = testName.replaceAll("[^\\w.]+", "-"); }

  /** Describes an application that gets a JVM of its own, with the test's class path. */
  public Application app(Class<?> main, String... arguments) {
    return add(new Application(main.getName(),
        () -> List.of("-cp", ClassPath.of(main), main.getName()), arguments, this::newFolder));
  }

  /** Describes an application in an executable jar, such as that of Spring Boot or Quarkus. */
  public Application jar(Path jar, String... arguments) {
    return add(new Application(
        jar.toString(), () -> List.of("-jar", jar.toString()), arguments, this::newFolder));
  }

  /** Describes an application by its whole command, such as a start script or a native image. */
  public Application command(String... words) {
    return add(new Application(String.join(" ", words), null, words, this::newFolder));
  }

  /** Describes the test of that name in faultline.toml. Further options override the file. */
  public Application test(String name) {
    return add(new Application(name, null, new String[0], this::newFolder)).options("--test", name);
  }

  /** Starts real brokers, and waits until they serve. Each setting has the form KEY=VALUE. */
  public Cluster cluster(int brokers, String... settings) {
    var cluster = new Cluster(newFolder());
    clusters.add(cluster);
    cluster.start(brokers, settings);
    return cluster;
  }

  private Application add(Application application) {
    applications.add(application);
    return application;
  }

  void stopClusters() { clusters.forEach(Cluster::close); }

  void requireAssertions() { applications.forEach(Application::requireAssertion); }

  // The name is unique, so that parallel and repeated tests never share a report or a cluster.
  private Path newFolder() {
    try {
      Path home = Files.createDirectories(Program.home());
      for (int number = 1;; ++number) {
        try {
          return Files.createDirectory(home.resolve(testName + "-" + number));
        } catch (FileAlreadyExistsException taken) {
          continue;
        }
      }
    } catch (IOException error) {
      throw new FaultlineException(
          "Cannot write into " + Program.home() + "; -Dfaultline.dir names another folder", error);
    }
  }
}
