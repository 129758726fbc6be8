// Each of these tests must end with an error. test_junit.py adds them to the example project.

import faultline.junit.Faultline;
import faultline.junit.FaultlineExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(FaultlineExtension.class)
class MisuseTest {
  @Test
  void noAssertion(Faultline faultline) {
    faultline.app(Billing.class).writes("invoices");
  }

  @Test
  void noMainMethod(Faultline faultline) {
    faultline.app(String.class).writes("invoices").assertHeld();
  }

  @Test
  void unknownBroker(Faultline faultline) {
    faultline.cluster(1).kill(7);
  }

  @Test
  void staleFailure(Faultline faultline, @TempDir Path folder) throws Exception {
    String saved = Files.readString(Path.of("src/test/failures/kill.toml"));
    Path stale = folder.resolve("stale.toml");
    Files.writeString(stale, saved.replaceAll("when = .*", "when = 'after EndTxn'"));
    faultline.app(Billing.class).assertSurvives(stale);
  }
}
