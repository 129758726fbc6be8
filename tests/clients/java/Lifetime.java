// Decides when a workload closes a client.

final class Lifetime {
  private final long endMs;
  // Most clients are kept while they fail, because closing one would hide that it never recovers.
  private final boolean outlastsFailures;
  private volatile boolean works = true;
  private volatile boolean ended;

  Lifetime(Draw draw, int mostMs) {
    endMs = nowMs() + (draw.oneIn(4) ? draw.scale(0, mostMs) : draw.between(mostMs / 10, mostMs));
    outlastsFailures = !draw.oneIn(4);
  }

  static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  // The outcome of the latest call that shows whether the client works.
  void works(boolean works) {
    this.works = works;
  }

  // After a fatal error.
  void end() {
    ended = true;
  }

  boolean goesOn() {
    return !ended && (nowMs() < endMs || outlastsFailures && !works);
  }
}
