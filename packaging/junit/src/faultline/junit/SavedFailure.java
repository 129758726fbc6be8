package faultline.junit;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Moves the programs of a scenario that Faultline has written into another checkout. */
final class SavedFailure {
  private SavedFailure() {}

  /** Returns the options of {@code faultline run} that put the test's folder at {@code home}. */
  static List<String> relocation(Path scenario, Path home) {
    String[] tables;
    try {
      tables = Files.readString(scenario).split("(?m)^\\[\\[program]]$");
    } catch (IOException error) {
      return List.of(); // Faultline says what is wrong with the file.
    }

    var options = new ArrayList<String>();
    for (int index = 1; index < tables.length; index++) {
      Optional<Path> origin =
          folderIn(tables[1], "test_directory").or(() -> folderIn(tables[1], "directory"));
      for (String key : List.of("directory", "test_directory")) {
        Optional<Path> saved = folderIn(tables[index], key);
        if (origin.isEmpty() || saved.isEmpty() || !saved.get().startsWith(origin.get()))
          continue;
        String moved = home.resolve(origin.get().relativize(saved.get())).toString();
        options.add("--set");
        options.add("program[" + (index - 1) + "]." + key + "=" + new Gson().toJson(moved));
      }
    }
    return options;
  }

  private static Optional<Path> folderIn(String table, String key) {
    var line = Pattern.compile("(?m)^" + key + " = (\".*\")$").matcher(table);
    return line.results().findFirst().map(
        found -> Path.of(new Gson().fromJson(found.group(1), String.class)));
  }
}
