// The workload `administering`: long-lived Admin clients make most of their calls, some at once.

import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.errors.ApiException;

final class Administering {
  private static final int LONGEST_CALL_MS = 10_000;

  private final Draw draw;
  private final Settings settings;
  private final Calls calls;
  private final Admin admin;

  private Administering(Draw draw) {
    this.draw = draw;
    settings = new Settings(draw, AdminClientConfig.configDef()).drawNetwork();
    // The default may not be below the timeout of a request.
    int leastMs = (int) settings.number("request.timeout.ms");
    settings.set("default.api.timeout.ms", draw.scale(leastMs, LONGEST_CALL_MS))
        .maybe("retries", draw.scale(0, 10));
    calls = new Calls(settings, settings.backoffMs(),
        settings.number("default.api.timeout.ms") + settings.reconnectsMs());
    admin = Admin.create(settings.values);
  }

  static void live(Draw draw) {
    new Administering(draw).run();
  }

  private void run() {
    var lifetime = new Lifetime(draw, 60_000);
    while (lifetime.goesOn()) {
      var request = AdminRequests.draw(draw);
      if (!request.succeeds() || draw.oneIn(3)) {
        start(request, draw.oneIn(2) ? null : draw.scale(0, LONGEST_CALL_MS));
      } else {
        // An application repeats what it needs, so the success of other calls hides nothing.
        boolean works;
        do {
          works = start(request, null).join();
          lifetime.works(works);
          if (!works) draw.sleep(100, 1000);
        } while (!works && lifetime.goesOn());
      }
      if (lifetime.goesOn()) draw.sleep(10, 1000);
    }
    var timeout = draw.oneIn(2) ? null : Duration.ofMillis(draw.scale(0, 5000));
    // Without a timeout, it waits for the calls that are open.
    calls.call("close")
        .within(timeout == null ? LONGEST_CALL_MS : timeout.toMillis())
        .run(timeout == null ? admin::close : () -> admin.close(timeout));
    calls.closed();
  }

  // The result says whether the call has succeeded. The documents name no complete lists of errors.
  private CompletableFuture<Boolean> start(AdminRequests.Request request, Integer timeoutMs) {
    var call =
        calls.call(request.name())
            .within(timeoutMs == null ? settings.number("default.api.timeout.ms") : timeoutMs)
            .declares(ApiException.class)
            .progressIf(request.succeeds() && timeoutMs == null)
            .begin();
    var succeeded = new CompletableFuture<Boolean>();
    try {
      request.start().apply(admin, timeoutMs).whenComplete((value, error) -> {
        call.end(error);
        if (value instanceof Collection<?> listing) expectEachOnce(request.name(), listing);
        succeeded.complete(error == null);
      });
    } catch (RuntimeException error) {
      call.end(error);
      succeeded.complete(false);
    }
    return succeeded;
  }

  private void expectEachOnce(String function, Collection<?> listing) {
    var names = new HashSet<Object>();
    for (var entry : listing) {
      var name = switch (entry) {
        case TransactionListing transaction -> transaction.transactionalId();
        case GroupListing group -> group.groupId();
        default -> entry;
      };
      if (!names.add(name)) {
        calls.broken("a listing has each entry once", function + " has " + name + " twice");
      }
    }
  }
}
