package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.RunApprovalReader;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobToolCallView;
import io.signalbox.protocol.run.Outcome;
import java.util.List;
import java.util.Optional;

/**
 * Formats the outcome of a job's tool call as an MCP result, for both the tool endpoint and the
 * model endpoint. The texts must not change: agents put these results into model requests, and a
 * job replays a request only if its digest matches the stored one.
 */
public final class JobToolResults {

  private static final String EDITED = "An approver changed the arguments of this call to: ";

  private JobToolResults() {}

  /**
   * Returns the result of a call that has settled.
   *
   * @param raw whether the tool's output is already an MCP result
   */
  public static JsonNode format(Outcome outcome, Optional<JobToolCallView> call, boolean raw) {
    JsonNode result = format(outcome, raw);
    outcome.errorResponse().ifPresent(it -> addParts((ObjectNode) result, it.path("result")));
    JsonNode edited =
        withEdits(
            call.flatMap(JobToolCallView::editedArguments)
                .map(it -> withEdit(result, it))
                .orElse(result),
            outcome.edits().stream()
                .map(it -> new RunApprovalReader.Edit(it, Optional.empty()))
                .toList());
    return call.filter(JobToolCallView::mayRepeat).isPresent()
        ? withNote(edited, JobDelivery.MAY_REPEAT, "io.signalbox/mayRepeat", BooleanNode.TRUE)
        : edited;
  }

  /** Returns the result with the arguments that an approver put in place of the requested ones. */
  static JsonNode withEdit(JsonNode result, JsonNode arguments) {
    return withNote(result, EDITED + arguments, "io.signalbox/editedArguments", arguments);
  }

  /** Returns the result with the edits of the calls that a workflow, an agent or a crew made. */
  static JsonNode withEdits(JsonNode result, List<RunApprovalReader.Edit> edits) {
    return edits.isEmpty()
        ? result
        : withNote(
            result, RunApprovalReader.describe(edits), RunApprovalReader.EDITS, Json.tree(edits));
  }

  private static JsonNode format(Outcome outcome, boolean raw) {
    return switch (outcome) {
      case Outcome.Succeeded it ->
          raw && it.result().has("content") ? it.result() : McpResults.toToolResult(it.result());
      case Outcome.Failed it ->
          McpResults.failureWithCode("Error: " + it.detail(), it.errorCode().id());
      case Outcome.Unknown it ->
          McpResults.failureWithCode(
              "It may have taken effect: " + it.detail(), it.errorCode().id());
      case Outcome.Absent _ -> McpResults.failure("Error: nothing was sent");
    };
  }

  /** Adds what a server's error result has beside its text. */
  private static void addParts(ObjectNode failure, JsonNode original) {
    var media = original.path("content").valueStream().filter(it -> !it.has("text"));
    media.forEach(failure.withArrayProperty("content")::add);
    original.path("_meta").forEachEntry(failure.withObjectProperty("_meta")::putIfAbsent);
    original.forEachEntry(failure::putIfAbsent);
  }

  /** Returns the result with the notice that it belongs to an earlier request. */
  static JsonNode withNotice(JsonNode result, JobDelivery.Notice notice) {
    ObjectNode noted = result.deepCopy();
    ArrayNode content = noted.withArrayProperty("content");
    if (notice == JobDelivery.Notice.LEADING
        && content.path(0) instanceof ObjectNode first
        && first.has("text")) {
      first.put("text", JobDelivery.REPEATED + "\n" + first.path("text").asText());
    } else if (notice != JobDelivery.Notice.METADATA) {
      content.addObject().put("type", "text").put("text", JobDelivery.REPEATED);
    }
    (noted.get("_meta") instanceof ObjectNode own ? own : noted.putObject("_meta"))
        .put("io.signalbox/repeated", true);
    return noted;
  }

  /** The note is a block of its own, so the tool's blocks and structured content stay the same. */
  private static JsonNode withNote(JsonNode result, String text, String field, JsonNode value) {
    ObjectNode noted = Json.object().setAll((ObjectNode) result);
    ArrayNode content = noted.putArray("content");
    result.path("content").forEach(content::add);
    content.addObject().put("type", "text").put("text", text);
    ObjectNode meta = noted.putObject("_meta");
    if (result.get("_meta") instanceof ObjectNode own) {
      meta.setAll(own);
    }
    meta.set(field, value);
    return noted;
  }
}
