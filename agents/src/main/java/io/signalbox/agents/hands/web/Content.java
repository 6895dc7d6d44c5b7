package io.signalbox.agents.hands.web;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.Base64;

/** Converts a response body to JSON data. */
public final class Content {
  private static final ObjectReader WHOLE =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private Content() {}

  /**
   * Returns JSON if the content type is JSON, a string if the body is text, and base64 otherwise.
   * An empty body becomes null.
   */
  public static JsonNode of(Answer answer, Stake stake) throws Setback {
    if (answer.body().isEmpty()) {
      return NullNode.getInstance();
    }
    return answer.isJson()
        ? json(answer, stake)
        : answer.readable().<JsonNode>map(TextNode::valueOf).orElseGet(() -> base64(answer));
  }

  /** Parses the body as JSON, regardless of the content type. */
  public static JsonNode json(Answer answer, Stake stake) throws Setback {
    try {
      return WHOLE.readTree(answer.body().toArray());
    } catch (IOException _) {
      throw new Setback(
          stake.outcome(
              new Ending.Unread(
                  Setback.error(
                      "runtime",
                      502,
                      "The server answered %d with something that is not JSON: %s"
                          .formatted(answer.status(), answer.shortened())
                          .formatted(answer.status(), answer.shortened())))));
    }
  }

  public static JsonNode base64(Answer answer) {
    return TextNode.valueOf(Base64.getEncoder().encodeToString(answer.body().toArray()));
  }
}
