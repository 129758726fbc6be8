// One call of the library, or one asynchronous result, with what the documents promise about it.

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

final class Call {
  interface Action {
    void run() throws Exception;
  }

  // `error` is null if the call has succeeded.
  record Outcome<T>(T value, Throwable error) {
    boolean ok() {
      return error == null;
    }

    boolean failedWith(Class<?>... types) {
      return Errors.isAny(error, types);
    }
  }

  private static final AtomicLong LAST_ID = new AtomicLong();

  private final long id = LAST_ID.incrementAndGet();
  private final Set<String> declared = new LinkedHashSet<>();
  private final Json invocation;

  Call(String client, String function) {
    invocation = new Json("invoke").with("id", id).with("client", client).with("f", function);
  }

  // The call ends within this time.
  Call within(long timeoutMs) {
    invocation.with("timeout_ms", timeoutMs);
    return this;
  }

  // The call may fail with these types, or their subtypes.
  Call declares(Class<?>... types) {
    for (var type : types) declared.add(type.getSimpleName());
    return this;
  }

  Call declaresIf(boolean condition, Class<?>... types) {
    return condition ? declares(types) : this;
  }

  // Calls with the same `order` end in the order in which they began.
  Call ordered(String order) {
    invocation.with("order", order);
    return this;
  }

  // On a healthy cluster the call succeeds, and its success shows that the client works.
  Call progress() {
    invocation.with("progress", true);
    return this;
  }

  Call progressIf(boolean condition) {
    return condition ? progress() : this;
  }

  // For an asynchronous result, whose callback then calls end().
  Call begin() {
    invocation.with("declares", declared).print();
    return this;
  }

  // `error` is null for a success.
  void end(Throwable error) {
    if (error == null) {
      new Json("ok").with("id", id).print();
    } else {
      failure(error).print();
    }
  }

  // An end that says nothing about whether the client works.
  void endWithoutProgress(Throwable error) {
    (error == null ? new Json("ok").with("id", id) : failure(error))
        .with("progress", false)
        .print();
  }

  Outcome<Void> run(Action action) {
    return get(() -> {
      action.run();
      return null;
    });
  }

  <T> Outcome<T> get(Callable<T> function) {
    return get(function, _ -> true);
  }

  <T> Outcome<T> get(Callable<T> function, Predicate<T> showsProgress) {
    begin();
    T value;
    try {
      value = function.call();
    } catch (Exception | AssertionError | StackOverflowError error) {
      end(error);
      return new Outcome<>(null, Errors.unwrap(error));
    }
    if (showsProgress.test(value)) {
      end(null);
    } else {
      endWithoutProgress(null);
    }
    return new Outcome<>(value, null);
  }

  private Json failure(Throwable error) {
    return new Json("fail")
        .with("id", id)
        .with("error", Errors.types(error))
        .with("text", Errors.describe(error));
  }
}
