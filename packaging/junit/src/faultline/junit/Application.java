package faultline.junit;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A main class to test in the simulator. Nothing runs before one of the two assertions is called.
 * They throw an AssertionError with the cause and the page if the application fails, and a
 * FaultlineException if there is no verdict.
 */
public final class Application {
  // Exit statuses of the program. Status 1 can also mean that nothing was tested.
  private static final int SAFETY_VIOLATED = 1;
  private static final int LIVENESS_VIOLATED = 3;
  private static final Pattern SEED = Pattern.compile("(?m)^# seed +(\\d+)$");

  private final Class<?> main;
  private final List<String> arguments;
  private final Supplier<Path> newFolder;
  private final List<String> options = new ArrayList<>();
  private final List<String> jvmOptions = new ArrayList<>();
  private final Map<String, String> environment = new LinkedHashMap<>();
  private boolean wasRun;

  Application(Class<?> main, List<String> arguments, Supplier<Path> newFolder) {
    this.main = main;
    this.arguments = arguments;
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

  /** Ends the search after this many runs with faults. */
  public Application runs(int count) { return options("--runs", Integer.toString(count)); }

  /** Adds any options of {@code faultline app}, such as {@code "--with", "postgres"}. */
  public Application options(String... words) {
    options.addAll(List.of(words));
    return this;
  }

  /** Adds options of the application's JVM, which inherits none from the test's JVM. */
  public Application jvmOptions(String... words) {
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
    var words = new ArrayList<>(List.of("app", "--json", "--no-github"));
    words.addAll(List.of("--out", newFolder.get().toString()));
    words.addAll(options);
    words.add("--");
    words.addAll(command());

    Call call = Call.run(words, environment);
    JsonObject failure = call.json().getAsJsonObject("failure");
    check(call, failure != null && !failure.get("rule").getAsString().equals("vacuous"));
  }

  /**
   * Repeats the scenario.toml of a failure with {@code faultline run}. The file replaces the
   * options of the search. Its command and directory are ignored, since they name another machine's
   * paths.
   */
  public void assertSurvives(Path savedFailure) {
    wasRun = true;
    String scenario = read(savedFailure);
    Matcher seed = SEED.matcher(scenario);
    if (!seed.find())
      throw new FaultlineException(savedFailure + " has no line '# seed N'. "
          + "Copy the scenario.toml beside the page of a failure, with its comments.");

    // These JSON values are also valid TOML.
    String command = new Gson().toJson(command());
    String directory = new Gson().toJson(System.getProperty("user.dir"));
    var words = new ArrayList<>(List.of("run", savedFailure.toAbsolutePath().toString()));
    words.addAll(List.of("--json", "--no-github", "--no-shrink", "--seed", seed.group(1)));
    words.addAll(List.of("--out", newFolder.get().toString()));
    words.addAll(List.of("--set", "program[0].command=" + command));
    words.addAll(List.of("--set", "program[0].directory=" + directory));

    Call call = Call.run(words, environment);
    JsonObject result = call.json();
    check(call, result.has("why"));

    // "ordered" counts the injected faults of the scenario; "faults" counts other kills too.
    JsonObject run = result.getAsJsonArray("seeds").get(0).getAsJsonObject();
    if (scenario.contains("[[fault]]") && run.getAsJsonObject("ordered").isEmpty())
      throw new FaultlineException("No fault of " + savedFailure + " was injected, so it tested "
          + "nothing. Change the fault's 'when' to a request that the application still sends.");
  }

  void requireAssertion() {
    if (!wasRun)
      throw new FaultlineException(
          main.getName() + " was not tested. Call assertHeld() or assertSurvives().");
  }

  private static void check(Call call, boolean hasFailure) {
    boolean isViolated = call.status() == SAFETY_VIOLATED || call.status() == LIVENESS_VIOLATED;
    if (isViolated && hasFailure)
      throw new AssertionError(call.text());
    if (call.status() != 0)
      throw call.error();
    System.out.println(call.text());
  }

  private static String read(Path savedFailure) {
    try {
      return Files.readString(savedFailure);
    } catch (IOException error) {
      throw new FaultlineException("Cannot read the saved failure", error);
    }
  }

  private Application repeated(String option, String... values) {
    for (String value : values) options(option, value);
    return this;
  }

  private List<String> command() {
    var command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java"));
    command.addAll(jvmOptions);
    command.addAll(List.of("-cp", ClassPath.of(main), main.getName()));
    command.addAll(arguments);
    return command;
  }
}
