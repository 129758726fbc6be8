// The workload `producing`: producers without transactions send, flush and close.

final class Producing {
  private Producing() {}

  static void live(Draw draw) {
    var writer = new Writer(draw, Writer.drawSettings(draw, !draw.oneIn(3)));
    while (writer.lifetime.goesOn()) {
      draw.sleep(20, 1500);
      var topic = draw.from(Topics.NAMES);
      switch (draw.between(0, 9)) {
        case 0 -> writer.flush();
        case 1 -> writer.partitionsFor(topic);
        default -> {
          for (int left = draw.scale(1, 8); left > 0; left--) writer.send(topic);
        }
      }
    }
    if (draw.oneIn(4)) writer.flush();
    writer.close(false);
  }
}
