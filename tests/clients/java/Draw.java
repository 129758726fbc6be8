// The random choices of a workload. Each thread has a Draw of its own.

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SplittableRandom;

final class Draw {
  // Differs between the processes of a run.
  static final String INSTANCE = System.getenv().getOrDefault("INSTANCE", "app");

  private final long seed;
  private final SplittableRandom random;

  Draw(long seed) {
    this(seed, new SplittableRandom(seed ^ (long) INSTANCE.hashCode() << 32));
  }

  private Draw(long seed, SplittableRandom random) {
    this.seed = seed;
    this.random = random;
  }

  // For the choices on which the processes of a run must agree.
  static Draw common(long seed) {
    return new Draw(seed, new SplittableRandom(seed));
  }

  Draw common() {
    return common(seed);
  }

  // For another thread.
  Draw split() {
    return new Draw(seed, random.split());
  }

  boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  // Uniform, and both ends are included.
  int between(int least, int most) {
    return (int) random.nextLong(least, most + 1L);
  }

  // Each order of magnitude is as likely as another, and both ends are likely too.
  int scale(int least, int most) {
    if (oneIn(8)) return oneIn(2) ? least : most;
    double low = least + 1.0;
    double value = low * StrictMath.pow((most + 1.0) / low, random.nextDouble()) - 1;
    return Math.clamp(Math.round(value), least, most);
  }

  @SafeVarargs
  final <T> T of(T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  <T> T from(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  // Each of `choices` or not, in their order. The result may be empty.
  <T> List<T> some(Collection<T> choices) {
    var chosen = new ArrayList<T>();
    for (var choice : choices) {
      if (oneIn(2)) chosen.add(choice);
    }
    return chosen;
  }

  <T> List<T> atLeastOne(List<T> choices) {
    var chosen = some(choices);
    return chosen.isEmpty() ? List.of(from(choices)) : chosen;
  }

  // Sleeps for scale(leastMs, mostMs).
  void sleep(int leastMs, int mostMs) {
    Threads.sleep(scale(leastMs, mostMs));
  }
}
