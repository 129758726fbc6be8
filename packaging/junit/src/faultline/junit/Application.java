package faultline.junit;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * A program to test in the simulator. Nothing runs before one of the two assertions is called.
 * They throw an AssertionError with the cause and the report if the application fails, and a
 * FaultlineException if there is no verdict.
 */
public final class Application {
  private final String name;
  private final Supplier<List<String>> code; // What the JVM runs, or null for a whole command.
  private final List<String> arguments;
  private final Supplier<Path> newFolder;
  private final List<String> options = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>();
  private final Map<String, String> environment = new LinkedHashMap<>();
  private boolean wasRun;

  Application(
      String name, Supplier<List<String>> code, String[] arguments, Supplier<Path> newFolder) {
    this.name = name;
    this.code = code;
    this.arguments = List.of(arguments);
    this.newFolder = newFolder;
  }

  /** Adds topics, or other inputs of {@code --reads}. */
  public Application reads(String... inputs) { return repeated("--reads", inputs); }

  /** Adds topics, or other outputs of {@code --writes}. */
  public Application writes(String... outputs) { return repeated("--writes", outputs); }

  /** Takes at-least-once, which is the default, exactly-once or last-value. */
  public Application guarantee(String name) { return options("--guarantee", name); }

  /** Limits the search to these kinds of faults. */
  public Application faults(String... kinds) { return repeated("--faults", kinds); }

  /** Ends the search after this many runs with faults. With required runs left, it is an error. */
  public Application runs(int count) { return options("--runs", Integer.toString(count)); }

  /** Adds any options of {@code faultline app}, such as {@code "--with", "postgres"}. */
  public Application options(String... words) {
    options.addAll(List.of(words));
    return this;
  }

  /** Adds options of the application's JVM, which inherits none from the test's JVM. */
  public Application jvmOptions(String... words) {
    if (code == null)
      throw new FaultlineException("Put the JVM's options into the command: " + name);
    jvmOptions.addAll(List.of(words));
    return this;
  }

  /** Sets a variable for the application. Reports store only its name. */
  public Application env(String name, String value) {
    environment.put(name, value);
    return options("--env", name);
  }

  /** Searches for a failure with {@code faultline app}. */
  public void assertHeld() {
    wasRun = true;
    // JUnit already runs the code of this checkout, whoever owns it.
    var words = new ArrayList<>(List.of("app", "--json", "--no-github", "--trust-checkout"));
    words.addAll(List.of("--out", newFolder.get().toString()));
    words.addAll(options);
    if (!command().isEmpty())
      words.add("--");
    words.addAll(command());

    check(Call.run(words, environment),
        "\nTo keep it as a test, give a copy of the report's scenario.toml to assertSurvives().");
  }

  /**
   * Repeats the scenario.toml of a failure with {@code faultline run}. The file replaces the
   * options of the search. Its command and directory are ignored, since they name another machine's
   * paths.
   */
  public void assertSurvives(Path savedFailure) {
    wasRun = true;

    // This JSON value is also valid TOML.
    String command = new Gson().toJson(command());
    var words = new ArrayList<>(List.of("run", savedFailure.toAbsolutePath().toString()));
    words.addAll(List.of("--json", "--no-github", "--no-shrink"));
    words.addAll(List.of("--out", newFolder.get().toString()));
    if (!command().isEmpty())
      words.addAll(List.of("--set", "program[0].command=" + command));
    words.addAll(SavedFailure.relocation(savedFailure, Path.of(System.getProperty("user.dir"))));

    check(Call.run(words, environment), "");
  }

  void requireAssertion() {
    if (!wasRun)
      throw new FaultlineException(
          name + " was not tested. Call assertHeld() or assertSurvives().");
  }

  private static void check(Call call, String advice) {
    JsonElement violated = call.json().get("violated");
    if (violated != null && violated.getAsBoolean())
      throw new AssertionError(call.text() + advice);
    if (call.status() != 0)
      throw call.error();
    System.out.println(call.text());
  }

  private Application repeated(String option, String... values) {
    for (String value : values) options(option, value);
    return this;
  }

  private List<String> command() {
    if (code == null)
      return arguments;
    var command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(jvmOptions);
    command.addAll(code.get());
    command.addAll(arguments);
    return command;
  }
}
