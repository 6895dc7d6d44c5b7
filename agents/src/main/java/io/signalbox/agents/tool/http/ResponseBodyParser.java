package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** Converts a response body to JSON data. */
public final class ResponseBodyParser {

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
      return readJson(response);
    } catch (IOException e) {
      String problem =
          e instanceof StreamConstraintsException limit
              ? "JSON beyond the gateway's limits: " + UntrustedJson.describe(limit)
              : "something that is not JSON: " + response.excerpt();
      String detail = "The server answered %d with %s".formatted(response.status(), problem);
      var error = CallException.error("runtime", 502, detail);
      throw new CallException(classifier.classify(new CallEnding.ResponseUnreadable(error)));
    }
  }

  /** Many servers send UTF-8 whatever they declare, so the declared character set comes second. */
  private static JsonNode readJson(OutboundResponse response) throws IOException {
    try {
      return UntrustedJson.STRICT_READER.readTree(response.body().toArray());
    } catch (JsonParseException e) {
      if (response.charset().equals(StandardCharsets.UTF_8)) {
        throw e;
      }
      return UntrustedJson.STRICT_READER.readTree(response.text());
    }
  }

  public static JsonNode base64(OutboundResponse response) {
    return TextNode.valueOf(Base64.getEncoder().encodeToString(response.body().toArray()));
  }
}
