// Calls a consumer's wakeup() from another thread, and checks that it causes one WakeupException.

import org.apache.kafka.common.errors.WakeupException;

final class Wakeups {
  private final Calls calls;
  private final Runnable wakeup;
  // Null unless a WakeupException is still to come.
  private Thread waker;

  Wakeups(Calls calls, Runnable wakeup) {
    this.calls = calls;
    this.wakeup = wakeup;
  }

  void schedule(int delayMs) {
    if (waker != null) return;
    waker = Threads.start("waker", () -> {
      Threads.sleep(delayMs);
      calls.call("wakeup").within(0).run(wakeup::run);
    });
  }

  // For a call that wakeup() can end.
  Call allow(Call call) {
    return call.declaresIf(waker != null, WakeupException.class);
  }

  // Takes the outcome of each call that allow() has seen.
  <T> Call.Outcome<T> note(Call.Outcome<T> outcome) {
    if (outcome.failedWith(WakeupException.class)) settle();
    return outcome;
  }

  // Whether the next poll() must throw.
  boolean isDue() {
    return waker != null && !waker.isAlive();
  }

  void missed() {
    calls.broken("the next poll() after wakeup() throws", "poll() has returned normally");
    settle();
  }

  // Waits for a wakeup() that is scheduled, which must not come after close().
  void settle() {
    if (waker != null) Threads.join(waker);
    waker = null;
  }
}
