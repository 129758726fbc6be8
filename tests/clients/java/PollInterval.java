// Checks that a member gives its group up only if the application is late with poll(). The library
// tells of that in its log alone.

final class PollInterval {
  private static final String EXPIRED = "poll timeout has expired";
  // For the library's own thread to act on what the application has done, and the reverse.
  private static final int MARGIN_MS = 200;

  private final Calls calls;
  private final long limitMs;
  private long lastPollMs = Lifetime.nowMs();
  private long lastLatePollMs = Long.MIN_VALUE;
  private long expiredAtMs = Long.MAX_VALUE;

  PollInterval(Calls calls, long limitMs) {
    this.calls = calls;
    this.limitMs = limitMs;
  }

  synchronized void polls() {
    if (isLate()) lastLatePollMs = Lifetime.nowMs();
    lastPollMs = Lifetime.nowMs();
  }

  // Whether the member had given its group up by this time, and has not told the listener yet.
  synchronized boolean hadExpired(long atMs) {
    return expiredAtMs < atMs - MARGIN_MS;
  }

  synchronized void forgetExpiry() {
    expiredAtMs = Long.MAX_VALUE;
  }

  private boolean isLate() {
    return Lifetime.nowMs() - lastPollMs > limitMs - MARGIN_MS;
  }

  synchronized void logged(String message) {
    if (!message.contains(EXPIRED)) return;
    expiredAtMs = Lifetime.nowMs();
    if (!isLate() && lastLatePollMs < expiredAtMs - MARGIN_MS) {
      calls.broken("a member that polls within max.poll.interval.ms stays in its group",
          "it left " + (expiredAtMs - lastPollMs) + " ms after a poll(), with a limit of " + limitMs
              + " ms");
    }
  }
}
