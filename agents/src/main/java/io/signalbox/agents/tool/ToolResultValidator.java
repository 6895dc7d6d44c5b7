package io.signalbox.agents.tool;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ErrorExcerpt;
import io.signalbox.agents.tool.support.ToolSchemaValidator;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Map;
import java.util.Optional;

/** Checks the result of a tool of any kind against its {@code failsWhen} and its schema. */
record ToolResultValidator(ToolDefinition tool, OutcomeClassifier classifier) {
  /** Returns the outcome that replaces a success whose result reports a failure. */
  Optional<Outcome> findFailure(String condition, JsonNode result) {
    boolean isMcp = tool.kind().equals("mcp");
    try {
      if (!Expressions.isTrue(condition, isMcp ? withPayload(result) : result, Map.of())) {
        return Optional.empty();
      }
    } catch (ExpressionException e) {
      return Optional.of(unusable("its failsWhen cannot be evaluated: " + e.reason()));
    }
    String detail = "The tool reported a failure: " + ErrorExcerpt.of(result.toString());
    Outcome.Failed error =
        CallException.error("runtime", 424, detail).withCode(ErrorCode.TOOL_ERROR);
    if (isMcp && result.deepCopy() instanceof ObjectNode whole) {
      JsonNode response = Json.object().set("result", whole.put("isError", true));
      error = error.withErrorResponse(Optional.of(response));
    }
    // After a lost attempt, the answer may only mean that this attempt came second.
    return Optional.of(classifier.classify(new CallEnding.Conflict(error)));
  }

  /** Adds the fields of the object that an MCP result holds as structured content or as text. */
  private static JsonNode withPayload(JsonNode result) {
    try {
      JsonNode payload =
          result.hasNonNull("structuredContent")
              ? result.path("structuredContent")
              : UntrustedJson.READER.readTree(result.at("/content/0/text").asText());
      ObjectNode all = Json.object();
      payload.forEachEntry(all::set);
      result.forEachEntry(all::set);
      return all;
    } catch (JsonProcessingException _) {
      return result;
    }
  }

  /** Returns the outcome that replaces a success whose result does not fit the schema. */
  Optional<Outcome> findMismatch(JsonNode result) {
    // Services often deviate from their OpenAPI documents, so an imported schema only describes.
    return tool.result()
        .filter(_ -> !tool.kind().equals(OpenApiService.TOOL_KIND))
        .map(schema -> ToolSchemaValidator.validate(schema, result))
        .filter(errors -> !errors.isEmpty())
        .map(ToolSchemaValidator::describe)
        .map(it -> unusable("the result does not fit its declared schema: " + it));
  }

  /** A read with such a result has failed, but a write may have taken effect. */
  private Outcome unusable(String reason) {
    var error = CallException.error("runtime", 502, "The tool responded, but " + reason);
    return classifier.classify(
        new CallEnding.ResultInvalid(error.withCode(ErrorCode.RESULT_INVALID)));
  }
}
