package faultline.junit;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;

/**
 * Extracts the program from this jar into the project's build folder. In a shared folder such as
 * /tmp, another user could replace it. It stays after the tests, for commands that repeat failures.
 */
final class Program {
  private static Path extracted;

  private Program() {}

  /** Returns the folder for the program, the reports and the clusters. */
  static Path home() {
    String usual = Files.exists(Path.of("pom.xml")) ? "target/faultline" : "build/faultline";
    return Path.of(System.getProperty("faultline.dir", usual)).toAbsolutePath().normalize();
  }

  static synchronized Path path() {
    try {
      if (extracted == null)
        extracted = extract(bundled());
      return extracted;
    } catch (IOException error) {
      throw new FaultlineException(
          "Cannot write the program into " + home() + "; -Dfaultline.dir names another folder",
          error);
    }
  }

  private static byte[] bundled() throws IOException {
    String system = System.getProperty("os.name");
    if (!system.equals("Linux"))
      throw new FaultlineException("Faultline runs only on Linux, and this is " + system
          + ". Faultline's docs/installing.md says how to use Docker, Lima or WSL2.");

    String platform = "linux-" + System.getProperty("os.arch").replace("amd64", "x86_64");
    try (InputStream stream = Program.class.getResourceAsStream(platform + "/faultline")) {
      if (stream == null)
        throw new FaultlineException("This jar has no program for " + platform
            + ". Install the jar for this processor; see Faultline's docs/installing.md.");
      return stream.readAllBytes();
    }
  }

  // Several JVMs may do this at once. With the lock, none replaces a copy that another one runs.
  private static Path extract(byte[] content) throws IOException {
    Path folder = Files.createDirectories(home().resolve("bin"));
    Path program = folder.resolve("faultline");
    try (var lock = FileChannel.open(folder.resolve("lock"), StandardOpenOption.CREATE,
             StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      lock.lock();
      if (isIntact(program, content))
        return program;

      Path unfinished = Files.write(Files.createTempFile(folder, "unfinished", ""), content);
      Files.setPosixFilePermissions(unfinished, PosixFilePermissions.fromString("rwxr-xr-x"));
      return Files.move(unfinished, program, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  private static boolean isIntact(Path program, byte[] content) throws IOException {
    return Files.isRegularFile(program, LinkOption.NOFOLLOW_LINKS) && Files.isExecutable(program)
        && Arrays.equals(Files.readAllBytes(program), content);
  }
}
