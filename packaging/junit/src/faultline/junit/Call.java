package faultline.junit;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/** A finished call of the program. With --json, stderr has the text for people. */
record Call(int status, String stdout, String stderr) {
  /** Waits for the program. An interrupt, such as that of JUnit's timeout, kills it. */
  static Call run(List<String> arguments, Map<String, String> environment) {
    var command = new ArrayList<>(List.of(Program.path().toString()));
    command.addAll(arguments);
    var builder = new ProcessBuilder(command);
    builder.environment().putAll(environment);

    try {
      return waitFor(builder.start());
    } catch (IOException | ExecutionException error) {
      throw new FaultlineException(
          "Cannot run the program; see Faultline's docs/installing.md", error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new FaultlineException("faultline " + arguments.get(0) + " did not finish", error);
    }
  }

  /** Throws if the program has printed no JSON object, as after bad usage. */
  JsonObject json() {
    try {
      JsonElement parsed = JsonParser.parseString(stdout);
      if (!parsed.isJsonObject())
        throw error();
      return parsed.getAsJsonObject();
    } catch (JsonParseException malformed) {
      throw new FaultlineException(error().getMessage(), malformed);
    }
  }

  String text() { return stderr.strip(); }

  FaultlineException error() {
    return new FaultlineException(text() + "\nfaultline ended with status " + status);
  }

  private static Call waitFor(Process process)
      throws IOException, InterruptedException, ExecutionException {
    var onExit = new Thread(() -> kill(process));
    Runtime.getRuntime().addShutdownHook(onExit);
    try {
      process.getOutputStream().close();
      Future<String> stdout = read(process.getInputStream());
      Future<String> stderr = read(process.getErrorStream());
      return new Call(process.waitFor(), stdout.get(), stderr.get());
    } finally {
      kill(process);
      Runtime.getRuntime().removeShutdownHook(onExit);
    }
  }

  private static void kill(Process process) {
    if (!process.isAlive())
      return;
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroyForcibly();
    descendants.forEach(ProcessHandle::destroyForcibly);
  }

  // A search takes minutes, and the test would look as if it hung.
  private static String readAndShowProgress(InputStream pipe) throws IOException {
    var lines = new BufferedReader(new InputStreamReader(pipe, StandardCharsets.UTF_8));
    var text = new StringBuilder();
    for (String line; (line = lines.readLine()) != null;) {
      if (line.startsWith("progress: "))
        System.err.println("Faultline " + line);
      else
        text.append(line).append('\n');
    }
    return text.toString();
  }

  // Each pipe has its own thread, because a full pipe would block the program.
  private static Future<String> read(InputStream pipe) {
    var text = new FutureTask<>(() -> readAndShowProgress(pipe));
    var reader = new Thread(text, "faultline-output");
    reader.setDaemon(true);
    reader.start();
    return text;
  }
}
