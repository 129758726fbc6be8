// Runs the threads of a workload, and reports a thread of the library that outlives its client.

import java.util.Arrays;
import java.util.List;

final class Threads {
  // A thread may still be on its way out when close() returns. The wait has many steps, so that a
  // pause of the process does not use it up.
  private static final int EXIT_STEPS = 20;
  private static final int EXIT_STEP_MS = 100;

  private Threads() {}

  static void sleep(long ms) {
    uninterrupted(() -> Thread.sleep(ms));
  }

  static Thread start(String name, Runnable work) {
    return Thread.ofPlatform().name(name).start(work);
  }

  static void join(Thread thread) {
    uninterrupted(thread::join);
  }

  // Runs `life`, which opens clients and closes them. The threads that they start join its group.
  static void live(Runnable life) {
    var group = new ThreadGroup("life");
    join(Thread.ofPlatform().group(group).name("application").start(() -> {
      try {
        life.run();
      } catch (Calls.NotOpened _) {
        // The constructor's error has been printed, and it must have ended its threads too.
      }
      for (int step = 0; step < EXIT_STEPS && !others(group).isEmpty(); step++) sleep(EXIT_STEP_MS);
      for (var thread : others(group)) {
        Calls.brokenOnThisThread("close() ends the client's threads",
            thread.getName() + " is at " + Arrays.toString(thread.getStackTrace()));
      }
    }));
  }

  private static List<Thread> others(ThreadGroup group) {
    var threads = new Thread[group.activeCount() + 1];
    return Arrays.stream(threads, 0, group.enumerate(threads))
        .filter(thread -> thread != Thread.currentThread())
        .toList();
  }

  private static void uninterrupted(Call.Action wait) {
    try {
      wait.run();
    } catch (Exception error) {
      throw new IllegalStateException("nothing interrupts a workload's own waits", error);
    }
  }
}
