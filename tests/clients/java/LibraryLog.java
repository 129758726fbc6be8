// Prints the library's log, and reports the programming errors that its threads log or let escape.
// LIBRARY_LOG_LEVEL in the environment shows more: WARNING, INFO, FINE or FINEST.

import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

final class LibraryLog extends Handler {
  private static final Level SHOWN =
      Level.parse(System.getenv().getOrDefault("LIBRARY_LOG_LEVEL", "SEVERE"));

  private static final InheritableThreadLocal<Consumer<String>> READER =
      new InheritableThreadLocal<>();
  // Its notices tell what no call does. The field keeps the logger, and so its level, alive.
  private static final Logger CONSUMERS =
      Logger.getLogger("org.apache.kafka.clients.consumer.internals");

  private LibraryLog() {}

  // `reader` gets the messages of this thread, and of the threads that it starts from now on.
  static void read(Consumer<String> reader) {
    if (!CONSUMERS.isLoggable(Level.INFO)) CONSUMERS.setLevel(Level.INFO);
    READER.set(reader);
  }

  // Call it before the first use of the library.
  static void show() {
    LogManager.getLogManager().reset();
    var root = Logger.getLogger("");
    root.setLevel(SHOWN);
    root.addHandler(new LibraryLog());
  }

  // As show(), with the reports.
  static void watch() {
    show();
    var root = Logger.getLogger("");
    if (SHOWN.intValue() > Level.WARNING.intValue()) root.setLevel(Level.WARNING);
    root.addHandler(new Handler() {
      @Override
      public void publish(LogRecord entry) {
        if (READER.get() != null) READER.get().accept(String.valueOf(entry.getMessage()));
        if (entry.getLevel().intValue() < Level.WARNING.intValue()) return;
        if (Errors.programmingError(entry.getThrown()) != null) {
          Calls.brokenOnThisThread("the library logs no programming error", text(entry));
        }
      }

      @Override
      public void flush() {}

      @Override
      public void close() {}
    });
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> {
      error.printStackTrace();
      Calls.brokenOnThisThread(
          "no exception ends a thread", thread.getName() + ": " + Errors.describe(error));
    });
  }

  @Override
  public void publish(LogRecord entry) {
    if (entry.getLevel().intValue() < SHOWN.intValue()) return;
    System.out.print(entry.getLevel() + " " + text(entry).replace('\n', ' ') + "\n");
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}

  private static String text(LogRecord entry) {
    var error = entry.getThrown();
    return entry.getMessage() + (error == null ? "" : ": " + Errors.describe(error));
  }
}
