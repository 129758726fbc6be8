// Names and describes exceptions, and tells programming errors from those of a cluster.

import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;

final class Errors {
  private static final Class<?>[] PROGRAMMING_ERRORS = {ArithmeticException.class,
      AssertionError.class, ClassCastException.class, ConcurrentModificationException.class,
      IllegalArgumentException.class, IllegalStateException.class, IndexOutOfBoundsException.class,
      NegativeArraySizeException.class, NoSuchElementException.class, NullPointerException.class,
      StackOverflowError.class, UnsupportedOperationException.class};

  private Errors() {}

  static boolean isAny(Throwable error, Class<?>... types) {
    for (var type : types) {
      if (type.isInstance(error)) return true;
    }
    return false;
  }

  // Without the wrappers of futures.
  static Throwable unwrap(Throwable error) {
    boolean wraps = isAny(error, ExecutionException.class, CompletionException.class);
    return wraps && error.getCause() != null ? unwrap(error.getCause()) : error;
  }

  // The first programming error among `error` and its causes, or null.
  static Throwable programmingError(Throwable error) {
    while (error != null && !isAny(error, PROGRAMMING_ERRORS)) error = error.getCause();
    return error;
  }

  // The type and its supertypes. A wrapper such as KafkaException, which most calls declare, does
  // not hide a programming error.
  static List<String> types(Throwable error) {
    var mistake = programmingError(error);
    var names = new ArrayList<String>();
    Class<?> type = (mistake == null ? reason(unwrap(error)) : mistake).getClass();
    do {
      names.add(type.getSimpleName());
      type = type.getSuperclass();
    } while (!type.isAssignableFrom(RuntimeException.class) && type != Error.class);
    return names;
  }

  // A plain KafkaException often only wraps the one that says what has happened.
  private static Throwable reason(Throwable error) {
    boolean wraps =
        error.getClass() == KafkaException.class && error.getCause() instanceof KafkaException;
    return wraps ? reason(error.getCause()) : error;
  }

  // The messages of `error` and its causes, and the place of a programming error.
  static String describe(Throwable error) {
    var text = new StringBuilder();
    for (var cause = unwrap(error); cause != null; cause = cause.getCause()) {
      if (!text.isEmpty()) text.append(", caused by ");
      text.append(cause.getClass().getSimpleName()).append(": ").append(cause.getMessage());
    }
    var mistake = programmingError(error);
    if (mistake != null) {
      var frames = mistake.getStackTrace();
      for (int i = 0; i < Math.min(frames.length, 6); i++) text.append(" at ").append(frames[i]);
    }
    return text.toString();
  }
}
