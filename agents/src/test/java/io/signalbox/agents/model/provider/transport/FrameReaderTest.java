package io.signalbox.agents.model.provider.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameReaderTest {
  /** Feeds the stream in pieces of one size, and returns each frame as type, data and bytes. */
  private static List<String> frames(FrameReader reader, String stream, int pieceSize)
      throws IOException {
    byte[] all = stream.getBytes(StandardCharsets.UTF_8);
    List<String> frames = new ArrayList<>();
    FrameReader.Receiver receiver =
        it ->
            frames.add(it.type() + "|" + it.data() + "|" + StandardCharsets.UTF_8.decode(it.raw()));
    int start = 0;
    for (int end = 0; end < all.length; ) {
      end = Math.min(all.length, end + pieceSize);
      byte[] moved = Arrays.copyOfRange(all, start, end);
      start += reader.read(moved, 0, moved.length, false, receiver);
    }
    reader.read(all, start, all.length, true, receiver);
    return frames;
  }

  private static void assertFrames(Supplier<FrameReader> reader, String stream, String... expected)
      throws IOException {
    for (int pieceSize = 1; pieceSize <= stream.length() + 1; pieceSize++) {
      assertThat(frames(reader.get(), stream, pieceSize))
          .as("in pieces of %d", pieceSize)
          .containsExactly(expected);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n", "\r"})
  void eventsKeepTheirBytesHoweverTheyArrive(String lineEnd) throws IOException {
    String named = "event: a\ndata:{\"t\": \"ü\"}\n\n".replace("\n", lineEnd);
    String comment = ": wait\n\n".replace("\n", lineEnd);
    String lines = "data: {\"t\":\n: between\ndata: 1}\n\n".replace("\n", lineEnd);
    String done = "data: [DONE]\n\n".replace("\n", lineEnd);
    assertFrames(
        SseFrameReader::new,
        named + comment + lineEnd + lines + done,
        "a|{\"t\":\"ü\"}|" + named,
        "||" + comment,
        "|{\"t\":1}|" + lines,
        "|\"[DONE]\"|" + done);
  }

  @Test
  void missingBlankLinesAreAdded() throws IOException {
    assertFrames(
        SseFrameReader::new,
        "event: a\ndata: {}\nevent: b\ndata: {}\ndata: [DONE]",
        "a|{}|event: a\ndata: {}\n\n",
        "b|{}|event: b\ndata: {}\n\n",
        "|\"[DONE]\"|data: [DONE]\n\n");
  }

  @Test
  void anErrorFieldIsAnEventOfItsOwn() throws IOException {
    assertFrames(
        SseFrameReader::new,
        "data: {}\nerror: {\"code\":500}\ndata: [DONE]\n\n",
        "|{}|data: {}\n\n",
        "error|{\"code\":500}|error: {\"code\":500}\n\n",
        "|\"[DONE]\"|data: [DONE]\n\n");
  }

  @Test
  void jsonObjectsMayStandInLinesOrInAnArray() throws IOException {
    String tricky = "{\"t\":\"}\\\"{\\\\\",\"o\":{}}";
    assertFrames(JsonFrameReader::new, tricky + "\n{\n}\n", "|" + tricky + "|", "|{}|");
    assertFrames(JsonFrameReader::new, "[" + tricky + ",\r\n{}]", "|" + tricky + "|", "|{}|");
  }

  @Test
  void aDamagedOrTruncatedFrameBreaksTheStream() {
    Map<Supplier<FrameReader>, List<String>> damaged =
        Map.of(
            SseFrameReader::new, List.of("data: {oops}\n\ndata: [DONE]\n\n", "data: {\"choices\":"),
            JsonFrameReader::new, List.of("{oops}", "{\"a\":", "{} text"),
            AwsFrameReader::new, List.of("\0\0\0\u0010twelve bytes", "\0\0\0\u0010", "\0\0\0\0"));
    damaged.forEach(
        (reader, streams) ->
            streams.forEach(
                it ->
                    assertThatThrownBy(() -> frames(reader.get(), it, 3))
                        .as(it)
                        .isInstanceOf(MalformedStreamException.class)));
  }
}
