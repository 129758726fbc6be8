// Tests Billing in the simulator. Both tests fail until its mistake is fixed.

import faultline.junit.Faultline;
import faultline.junit.FaultlineExtension;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(FaultlineExtension.class)
class BillingTest {
  @Test
  void losesNoOrder(Faultline faultline) {
    var billing = faultline.app(Billing.class).reads("orders").writes("invoices");
    billing.faults("kill").assertHeld();
  }

  @Test
  void survivesTheSavedFailure(Faultline faultline) {
    faultline.app(Billing.class).assertSurvives(Path.of("src/test/failures/kill.toml"));
  }
}
