package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.Base64;

/** Converts a response body to JSON data. */
public final class ResponseBodyParser {
  private static final ObjectReader STRICT_READER =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private ResponseBodyParser() {}

  /**
   * Returns JSON if the content type is JSON, a string if the body is text, and base64 otherwise.
   * An empty body becomes null.
   */
  public static JsonNode parse(OutboundResponse response, OutcomeClassifier classifier)
      throws CallException {
    if (response.body().isEmpty()) {
      return NullNode.getInstance();
    }
    return response.isJson()
        ? json(response, classifier)
        : response
            .textIfReadable()
            .<JsonNode>map(TextNode::valueOf)
            .orElseGet(() -> base64(response));
  }

  /** Parses the body as JSON, regardless of the content type. */
  public static JsonNode json(OutboundResponse response, OutcomeClassifier classifier)
      throws CallException {
    try {
      return STRICT_READER.readTree(response.body().toArray());
    } catch (IOException _) {
      throw new CallException(
          classifier.classify(
              new CallEnding.ResponseUnreadable(
                  CallException.error(
                      "runtime",
                      502,
                      "The server answered %d with something that is not JSON: %s"
                          .formatted(response.status(), response.excerpt())))));
    }
  }

  public static JsonNode base64(OutboundResponse response) {
    return TextNode.valueOf(Base64.getEncoder().encodeToString(response.body().toArray()));
  }
}
