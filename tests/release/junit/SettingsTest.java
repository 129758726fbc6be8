// This application crashes with the settings that it has received, so each test's message shows
// them. test_junit.py adds it to the example project.

import faultline.junit.Application;
import faultline.junit.Faultline;
import faultline.junit.FaultlineExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(FaultlineExtension.class)
class SettingsTest {
  public static void main(String[] arguments) {
    throw new IllegalStateException(String.join(
        " ", "received", System.getenv("MODE"), System.getProperty("mode"), arguments[0]));
  }

  @Test
  void inASearch(Faultline faultline) {
    application(faultline).writes("invoices").guarantee("exactly-once").assertHeld();
  }

  @Test
  void inACommand(Faultline faultline) {
    var script = faultline.command("sh", "-c", "echo received $MODE \\\"b\\\" \"$0\"; exit 1", "<c>");
    script.env("MODE", "a=1").writes("invoices").assertHeld();
  }

  @Test
  void inAProjectFile(Faultline faultline, @TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("faultline.toml"), """
        [test.billing]
        command = ["sh", "-c", 'echo received $MODE "$0"; exit 1', '"b" <c>']
        writes = ["invoices"]
        """);
    faultline.test("billing").options("--file", file.toString()).env("MODE", "a=1").assertHeld();
  }

  @Test
  void inASavedFailure(Faultline faultline, @TempDir Path folder) throws Exception {
    String saved = Files.readString(Path.of("src/test/failures/kill.toml"));
    String withName = saved.replace("[[program]]", "[[program]]\npass_environment = ['MODE']");
    application(faultline).assertSurvives(Files.writeString(folder.resolve("a.toml"), withName));
  }

  private static Application application(Faultline faultline) {
    return faultline.app(SettingsTest.class, "<c>").env("MODE", "a=1").jvmOptions("-Dmode=\"b\"");
  }
}
