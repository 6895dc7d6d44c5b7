package io.signalbox.agents.sse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class SseParserTest {
  private static final String BOM = String.valueOf((char) 0xFEFF);

  private static List<SseEvent> parse(String stream) {
    return new SseParser(1000).feed(stream);
  }

  private static List<String> data(String stream) {
    return parse(stream).stream().map(SseEvent::data).toList();
  }

  @Test
  void everyLineEndingIsAccepted() {
    assertThat(data("data: a\rdata: b\r\ndata: c\n\rdata: d\r\n\r\n"))
        .containsExactly("a\nb\nc", "d");
  }

  @Test
  void onlyOneLeadingSpaceIsRemovedAndAFieldNeedsNoColon() {
    assertThat(data("data:a\n\ndata:  b: c\n\ndata\n\ndata\ndata\n\n"))
        .containsExactly("a", " b: c", "", "\n");
  }

  @Test
  void onlyTheFirstByteOrderMarkIsSkipped() {
    assertThat(data(BOM + "data: a\n\n" + BOM + "data: b\n\n")).containsExactly("a");
    assertThat(data(BOM + BOM + "data: a\n\n")).isEmpty();
  }

  @Test
  void commentsUnknownFieldsAndEventsWithoutDataAreIgnored() {
    assertThat(parse(": data: x\nData: y\nretry: 5\nevent: ping\n\ndata: a\n\n"))
        .containsExactly(new SseEvent("message", "a", ""));
  }

  @Test
  void theIdPersistsAcrossEventsUnlessItContainsNull() {
    assertThat(parse("id: 1\nevent: add\ndata: a\n\nid: 2\0\ndata: b\n\nid\ndata: c\n\n"))
        .containsExactly(
            new SseEvent("add", "a", "1"),
            new SseEvent("message", "b", "1"),
            new SseEvent("message", "c", ""));
  }

  @Test
  void anUnterminatedEventIsDispatchedOnlyFromACompleteBody() {
    assertThat(data("data: a\n")).isEmpty();
    for (String ending : List.of("", "\r", "\n", "\r\n", "\n\n")) {
      assertThat(SseParser.parseAll("data: a" + ending))
          .extracting(SseEvent::data)
          .containsExactly("a");
    }
    assertThat(SseParser.parseAll("")).isEmpty();
  }

  @Test
  void theLimitAppliesToEachLineAndEventButNotToTheStream() {
    assertThat(new SseParser(10).feed("data: 1234\n\n".repeat(100))).hasSize(100);
    for (String stream : List.of("data: 12345", ":".repeat(11), "data\n".repeat(11))) {
      assertThatThrownBy(() -> new SseParser(10).feed(stream))
          .isInstanceOf(SseLimitException.class);
    }
  }

  @Test
  void generatedEventsSurviveAnyChunkBoundaries() {
    for (int seed = 0; seed < 2000; seed++) {
      Random random = new Random(seed);
      List<SseEvent> expected = new ArrayList<>();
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
        expected.add(new SseEvent(type, String.join("\n", lines), Integer.toString(id)));
      }
      SseParser parser = new SseParser(1000);
      List<SseEvent> actual = new ArrayList<>();
      int start = 0;
      while (start < stream.length()) {
        int end = Math.min(stream.length(), start + random.nextInt(2 + seed % 20));
        actual.addAll(parser.feed(stream.subSequence(start, end)));
        start = end;
      }
      assertThat(actual).as("seed %d", seed).isEqualTo(expected);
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
