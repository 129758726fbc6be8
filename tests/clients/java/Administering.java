// The workload `administering`: long-lived Admin clients make most of their calls, some at once.

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.common.errors.ApiException;

final class Administering {
  private static final int LONGEST_CALL_MS = 15_000;
  // A new client can be lucky in its choice of a broker, but hardly so often in a row.
  private static final int COMPARISONS = 3;
  private static final int COMPARE_EVERY_MS = 1000;

  private final Draw draw;
  private final Settings settings;
  private final Calls calls;
  private final Admin admin;

  private Administering(Draw draw, Settings settings) {
    this.draw = draw;
    this.settings = settings;
    calls = new Calls(settings, settings.backoffMs(),
        settings.number("default.api.timeout.ms") + settings.reconnectsMs());
    admin = Admin.create(settings.values);
  }

  static void live(Draw draw) {
    var settings = new Settings(draw, AdminClientConfig.configDef()).drawNetwork();
    // The default may not be below the timeout of a request.
    int leastMs = (int) settings.number("request.timeout.ms");
    settings.set("default.api.timeout.ms", draw.between(leastMs, LONGEST_CALL_MS))
        .maybe("retries", draw.scale(0, 10));
    new Administering(draw, settings).run();
  }

  private void run() {
    var lifetime = new Lifetime(draw, 60_000);
    while (lifetime.goesOn()) {
      var request = AdminRequests.draw(draw);
      if (request.succeeds() && !draw.oneIn(3)) {
        insist(request, lifetime);
      } else {
        start(request, draw.oneIn(2) ? null : draw.scale(0, LONGEST_CALL_MS));
      }
      if (lifetime.goesOn()) draw.sleep(10, 1000);
    }
    close();
  }

  // Repeats the request until it succeeds, so the success of others hides nothing. A cluster need
  // not be whole to serve it: while it is slow or fails, new clients show whether it can.
  private void insist(AdminRequests.Request request, Lifetime lifetime) {
    // When each of the latest new clients succeeded, since the last that failed.
    var servedAtMs = new ArrayList<Long>();
    var result = start(request, null);
    while (true) {
      if (endsSoon(result)) {
        boolean succeeded = result.join();
        lifetime.works(succeeded);
        if (!succeeded) expectNoOtherServed(request, servedAtMs);
        if (succeeded || !lifetime.goesOn()) return;
        draw.sleep(100, 1000);
        result = start(request, null);
      }
      if (!succeedsOnNewClient(request)) {
        servedAtMs.clear();
      } else if (!result.isDone()) {
        servedAtMs.add(Lifetime.nowMs());
      }
    }
  }

  private static boolean endsSoon(CompletableFuture<Boolean> result) {
    try {
      result.get(COMPARE_EVERY_MS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException | InterruptedException error) {
      throw new IllegalStateException("nothing fails or interrupts this wait", error);
    }
  }

  private void expectNoOtherServed(AdminRequests.Request request, List<Long> servedAtMs) {
    if (servedAtMs.size() < COMPARISONS) return;
    long servedForMs = servedAtMs.getLast() - servedAtMs.getFirst();
    if (servedForMs <= settings.reconnectsMs()) return;
    calls.broken("a long-lived client can do what a new one can",
        request.name() + " has failed, although " + servedAtMs.size() + " new clients in "
            + servedForMs + " ms have all succeeded meanwhile");
  }

  private boolean succeedsOnNewClient(AdminRequests.Request request) {
    var same = new Settings(draw, AdminClientConfig.configDef());
    settings.values.forEach(same.values::putIfAbsent);
    var other = new Administering(draw, same);
    boolean succeeded = other.start(request, null).join();
    other.close();
    return succeeded;
  }

  private void close() {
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
        calls.broken(function + " has each entry once", function + " has " + name + " twice");
      }
    }
  }
}
