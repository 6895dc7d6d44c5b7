package io.signalbox.formats.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServerSentEventsTest {
  private static final String BOM = String.valueOf((char) 0xFEFF);

  private static List<String> data(String stream) {
    return ServerSentEvents.readData(stream);
  }

  @Test
  void everyLineEndingIsAccepted() {
    assertThat(data("data: a\rdata: b\r\ndata: c\n\rdata: d\r\n\r\n"))
        .containsExactly("a\nb\nc", "d");
  }

  @Test
  void onlyOneLeadingSpaceIsRemovedAndBlankDataIsLeftOut() {
    assertThat(data("data:a\n\ndata:  b: c\n\ndata\n\ndata\ndata\n\n"))
        .containsExactly("a", " b: c");
  }

  @Test
  void onlyTheFirstByteOrderMarkIsSkipped() {
    assertThat(data(BOM + "data: a\n\n" + BOM + "data: b\n\n")).containsExactly("a");
    assertThat(data(BOM + BOM + "data: a\n\n")).isEmpty();
  }

  @Test
  void commentsUnknownFieldsAndEventsWithoutDataAreIgnored() {
    assertThat(data(": data: x\nData: y\nretry: 5\nevent: ping\n\ndata: a\n\n"))
        .containsExactly("a");
  }

  @Test
  void aClientRepairsNothingAndKeepsEveryByte() {
    String stream = "\ndata: {}\nerror: x\ndata: {}\n\n\n: wait\n\ndata: a";
    assertThat(data(stream)).containsExactly("{}\n{}", "a");
    var texts = ServerSentEvents.split(stream).stream().map(ServerSentEvents.RawEvent::text);
    assertThat(texts.collect(Collectors.joining())).isEqualTo(stream);
  }

  @Test
  void theLastEventNeedsNoBlankLine() {
    for (String ending : List.of("", "\r", "\n", "\r\n", "\n\n")) {
      assertThat(data("data: a" + ending)).containsExactly("a");
    }
    assertThat(data("")).isEmpty();
  }

  @Test
  void generatedEventsSurviveAnyMixOfLineEndings() {
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      List<String> expected = new ArrayList<>();
      StringBuilder stream = new StringBuilder(random.nextBoolean() ? BOM : "");
      for (int id = random.nextInt(6); id >= 0; id--) {
        String type = "type" + random.nextInt(3);
        writeLine(stream, "event: " + type, random);
        writeLine(stream, "id:" + id, random);
        List<String> lines = new ArrayList<>();
        for (int remaining = random.nextInt(4); remaining >= 0; remaining--) {
          lines.add(randomText(random));
          writeLine(stream, "data: " + lines.getLast(), random);
          if (random.nextBoolean()) {
            writeLine(stream, ":" + randomText(random), random);
          }
        }
        writeLine(stream, "", random);
        expected.add(String.join("\n", lines));
      }
      expected.removeIf(String::isBlank);
      assertThat(data(stream.toString())).as("seed %d", seed).isEqualTo(expected);
    }
  }

  private static void writeLine(StringBuilder stream, String line, Random random) {
    stream.append(line);
    // A line feed directly after a carriage return would merge with it into one line ending.
    boolean afterCarriageReturn = stream.charAt(stream.length() - 1) == '\r';
    stream.append(List.of("\r", "\r\n", "\n").get(random.nextInt(afterCarriageReturn ? 2 : 3)));
  }

  private static String randomText(Random random) {
    List<String> parts = List.of("a", " ", ":", "data:", "é", "😀", BOM);
    return random
        .ints(random.nextInt(6), 0, parts.size())
        .mapToObj(parts::get)
        .collect(Collectors.joining());
  }
}
