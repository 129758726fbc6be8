// Judges one partition of an application's output, record by record from its beginning.

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.BiConsumer;

final class Oracle {
  private final Application application;
  private final int partition;
  private final BiConsumer<String, String> report;

  private final Set<Result> expected = new HashSet<>();
  private final Set<Result> seen = new HashSet<>();
  private final Map<String, PriorityQueue<Result.Expected>> dueByChannel = new HashMap<>();
  // The right result is not missed where a wrong one has been reported.
  private final Set<String> wrongSubjects = new HashSet<>();
  private int nextIndex;
  private int reached;

  // `report` gets a promise and the evidence.
  Oracle(Application application, int partition, BiConsumer<String, String> report) {
    this.application = application;
    this.partition = partition;
    this.report = report;
    for (var channel : application.channels()) {
      dueByChannel.put(channel, new PriorityQueue<>(Comparator.comparingInt(Result.Expected::due)));
    }
  }

  // Returns the result's channel if the output did not have it yet, and otherwise null.
  String accept(long offset, String text) {
    var place = Application.RESULTS + "-" + partition + " at offset " + offset + ": ";
    var result = Result.parse(text);
    if (result == null || !dueByChannel.containsKey(result.channel())) {
      report.accept(promise("each %s is right"), place + "'" + text + "' is no result");
      return null;
    }
    expectUpTo(Math.max(result.index(), result.position()));

    boolean fresh = seen.add(result.identity());
    if (!expected.contains(result.identity())) {
      wrongSubjects.add(result.subject());
      var promise = application.promiseAgainst(result);
      report.accept(promise == null ? promise("each %s is right") : promise,
          place + describe(result) + ", expected " + alternatives(result));
      return fresh ? result.channel() : null;
    }
    if (!fresh && application.exactlyOnce) {
      report.accept(promise("no %s is doubled"), place + describe(result) + " comes again");
    }
    reached = Math.max(reached, result.position());
    var due = dueByChannel.get(result.channel());
    while (!due.isEmpty() && due.peek().due() < result.position()) {
      var earlier = due.poll().result();
      if (seen.contains(earlier.identity()) || wrongSubjects.contains(earlier.subject()))
        continue;
      report.accept(promise("no %s is missing"),
          place + describe(result) + " comes without " + describe(earlier));
    }
    return fresh ? result.channel() : null;
  }

  // The highest position of a right result.
  int reached() { return reached; }

  private void expectUpTo(int index) {
    for (; nextIndex <= index; nextIndex++) {
      for (var next : application.expected(partition, nextIndex)) {
        expected.add(next.result().identity());
        dueByChannel.get(next.result().channel()).add(next);
      }
    }
  }

  private String alternatives(Result wrong) {
    List<String> contents = application.expected(partition, wrong.index())
                                .stream()
                                .map(Result.Expected::result)
                                .filter(right -> right.channel().equals(wrong.channel()))
                                .filter(right -> right.subject().equals(wrong.subject()))
                                .map(Result::content)
                                .toList();
    return contents.isEmpty() ? "no such result" : String.join(" or ", contents);
  }

  private String promise(String text) {
    return "with " + application.guarantee() + ", " + text.formatted(application.resultName());
  }

  private static String describe(Result result) {
    return result.channel() + " " + result.subject() + " = " + result.content();
  }
}
