package io.signalbox.formats.bedrock;

import static io.signalbox.formats.anthropic.AnthropicSamples.json;
import static io.signalbox.formats.anthropic.AnthropicSamples.randomText;
import static io.signalbox.formats.bedrock.AwsEventStreamWriter.frame;
import static io.signalbox.formats.bedrock.AwsEventStreamWriter.headers;
import static io.signalbox.formats.bedrock.AwsEventStreamWriter.prelude;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.bedrock.AwsEventStreamReader.Event;
import io.signalbox.formats.bedrock.AwsEventStreamReader.InvalidFrameException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AwsEventStreamReaderTest {
  private static final int LIMIT = 1_000;
  private static final byte[] DELTA = headers(":message-type", "event", ":event-type", "delta");

  private static List<Event> read(byte[]... frames) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Stream.of(frames).forEach(bytes::writeBytes);
    InputStream in = new ByteArrayInputStream(bytes.toByteArray());
    List<Event> events = new ArrayList<>();
    while (true) {
      Optional<Event> next = new AwsEventStreamReader().read(in, LIMIT);
      if (next.isEmpty()) {
        return events;
      }
      events.add(next.get());
    }
  }

  @Test
  void eventsExceptionsAndErrorsAreReadInOrder() throws IOException {
    assertThat(
            read(
                frame(DELTA, "{\"text\":\"ü\"}"),
                frame(
                    headers(":message-type", "exception", ":exception-type", "throttlingException"),
                    ""),
                frame(
                    headers(":message-type", "exception", ":exception-type", "novel"), "not JSON"),
                frame(
                    headers(":message-type", "error", ":error-code", "C", ":error-message", "M"),
                    "")))
        .containsExactly(
            new Event("delta", json("{text:'ü'}")),
            new Event("throttlingException", json("{}")),
            new Event("error", json("'not JSON'")),
            new Event("error", json("{code:'C',message:'M'}")));
  }

  @Test
  void headersOfOtherTypesAreSkipped() throws IOException {
    ByteBuffer all = ByteBuffer.allocate(200);
    Map.of(0, 0, 1, 0, 2, 1, 3, 2, 4, 4, 5, 8, 6, 2, 8, 8, 9, 16)
        .forEach(
            (type, size) -> all.put(new byte[] {1, 'x', type.byteValue()}).put(new byte[size]));
    all.put(DELTA);

    assertThat(read(frame(Arrays.copyOf(all.array(), all.position()), "{}")))
        .containsExactly(new Event("delta", json("{}")));
  }

  @ParameterizedTest
  @CsvSource({
    "1001,0,limit is 1000",
    "-1,0,limit is 1000",
    "15,0,longer than",
    "100,85,longer than",
    "100,-1,longer than"
  })
  void impossibleLengthsAreRefusedBeforeTheFrameIsRead(int total, int headerBytes, String words) {
    assertThatThrownBy(() -> read(prelude(total, headerBytes)))
        .isInstanceOf(InvalidFrameException.class)
        .hasMessageContaining(words);
  }

  @Test
  void everyChangedBitAndEveryCutIsNoticed() {
    Random random = new Random(37);
    for (int i = 0; i < 500; i++) {
      byte[] frame = frame(DELTA, TextNode.valueOf(randomText(random)).toString());
      byte[] cut = Arrays.copyOf(frame, 1 + random.nextInt(frame.length - 1));
      frame[random.nextInt(frame.length)] ^= (byte) (1 << random.nextInt(8));

      assertThatThrownBy(() -> read(cut)).isInstanceOf(EOFException.class);
      assertThatThrownBy(() -> read(frame)).isInstanceOf(InvalidFrameException.class);
    }
  }

  @Test
  void damagedHeadersWithRightChecksumsAreReadOrRefused() throws IOException {
    Random random = new Random(38);
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      byte[] headers = DELTA.clone();
      headers[random.nextInt(headers.length)] = (byte) random.nextInt(256);
      try {
        assertThat(read(frame(headers, randomText(random)))).hasSize(1);
      } catch (InvalidFrameException _) {
        refused++;
      }
    }
    assertThat(refused).isBetween(100, 1_000);
  }
}
