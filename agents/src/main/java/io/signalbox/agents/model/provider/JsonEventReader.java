package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.sse.SseEvent;
import io.signalbox.agents.sse.SseParser;
import java.util.function.Consumer;

/**
 * Reads the JSON objects in a model's stream of server-sent events.
 *
 * <p>Some servers omit the blank line between events. An event is therefore delivered as soon as
 * its first {@code data} line is complete by itself. Otherwise the reader waits for the rest of the
 * event, as the standard requires.
 */
final class JsonEventReader {
  private final SseParser parser;
  private final Consumer<JsonNode> listener;
  private boolean done;

  JsonEventReader(long maxCharacters, Consumer<JsonNode> listener) {
    this.parser = new SseParser(maxCharacters);
    this.listener = listener;
  }

  /** Consumes one line, given without its line ending. */
  void readLine(String line) throws JsonProcessingException {
    boolean startsEvent = !parser.hasPendingData();
    for (SseEvent event : parser.feed(line + "\n")) {
      deliver(event.data());
    }
    if (startsEvent && parser.hasPendingData()) {
      try {
        deliver(parser.pendingData());
        var _ = parser.flush();
      } catch (JsonProcessingException _) {
        // The object may continue on the next line. If it does not, the end of the event fails.
      }
    }
  }

  /** Delivers a last event that lacks its closing blank line. */
  void finish() throws JsonProcessingException {
    readLine("");
  }

  /** Returns whether the stream contained the {@code [DONE]} marker. */
  boolean isDone() {
    return done;
  }

  private void deliver(String data) throws JsonProcessingException {
    String payload = data.strip();
    done |= payload.equals("[DONE]");
    if (payload.startsWith("{")) {
      listener.accept(ProviderResponse.parseJson(payload));
    }
  }
}
