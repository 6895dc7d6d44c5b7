package io.signalbox.formats.codec;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.LocalCallFormat;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Makes sure that a client can read only the judged calls from a reply. The calls are judged in the
 * assembled body, but the client gets the provider's bytes, which may repeat a key or state a call
 * in several ways. Such bytes are written anew, and all others are kept. All methods are pure.
 */
public final class ReplyAligner {
  private static final ObjectReader READER =
      UntrustedJson.READER.with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);

  private ReplyAligner() {}

  /**
   * Returns the bytes to send, or nothing if the reply's calls contradict each other beyond repair.
   *
   * @param body the response whose calls are judged
   * @param remainder the whole response, or the events of a stream that the client has yet to get
   */
  public static Optional<byte[]> align(ClientRequest request, ObjectNode body, byte[] remainder) {
    List<LocalToolCall> judged = calls(request, body);
    if (!request.stream()) {
      boolean isClear = judged.isEmpty() || !repeatsKey(remainder);
      return Optional.of(isClear ? remainder : RawJson.serialize(body));
    }
    LocalCallFormat format = LocalCallFormats.of(request.api());
    List<ServerSentEvents.Event> events = ServerSentEvents.parse(remainder);
    if (format.isUnambiguous(events, body)
        && (judged.isEmpty()
            || events.stream().noneMatch(it -> repeatsKey(bytes(it.raw().data()))))) {
      return Optional.of(remainder);
    }
    byte[] rewritten = bytes(format.rewriteEvents(events, UnaryOperator.identity()));
    return Optional.of(rewritten)
        .filter(it -> calls(request, ClientResponses.parse(request, it)).equals(judged));
  }

  /** Leaves out the ids, which some servers change between events and which are not judged. */
  private static List<LocalToolCall> calls(ClientRequest request, JsonNode body) {
    return LocalCallFormats.calls(request.api(), body).stream()
        .map(it -> LocalToolCall.of("", it.qualifiedName(), it.arguments()))
        .toList();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** A document that cannot be read counts too, because writing it anew does no harm. */
  private static boolean repeatsKey(byte[] json) {
    try (JsonParser parser = READER.createParser(json)) {
      parser.nextToken();
      parser.skipChildren();
      return false;
    } catch (IOException _) {
      return true;
    }
  }
}
