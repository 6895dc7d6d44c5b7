package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Lists;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.SecretMarker;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;

/**
 * A call that a replay answers in place of an executor.
 *
 * @param tool together with {@code arguments}, the call as a recording holds it
 * @param approvalRule the rule that requires an approval, if one does
 * @param isGoverned false if the tool is not registered, so that the recorded decisions stand
 * @param mayRunLive whether the call is executed if nothing else answers it
 */
public record ReplayedCall(
    String tool,
    JsonNode arguments,
    Optional<String> approvalRule,
    boolean isGoverned,
    boolean mayRunLive) {
  private static final List<String> HIDDEN_FIELDS =
      List.of("secrets", "headers", "authentication", "document", "environment");

  /** Returns the name of a call in a recording. */
  public static String name(CallKind kind, String target) {
    return switch (kind) {
      case TOOL, AGENT, WORKFLOW, MODEL, JOB -> target;
      case HTTP, OPENAPI, A2A, APPROVAL -> "call:" + kind.text();
      case PROCESS -> "run:" + target;
    };
  }

  /** Returns a call's arguments without credentials and without the values that its run sets. */
  public static JsonNode arguments(CallKind kind, String target, JsonNode dispatched) {
    if (!(dispatched instanceof ObjectNode all)) {
      return dispatched;
    }
    if (kind == CallKind.TOOL) {
      Optional<ToolDefinition> known = InternalTools.find(target);
      if (known.isEmpty() || !all.has("scopes")) {
        return all;
      }
      var declared = Lists.newArrayList(known.get().parameters().path("properties").fieldNames());
      return Json.object().<ObjectNode>setAll(all).retain(declared);
    }
    ObjectNode kept = Json.object().<ObjectNode>setAll(all).remove(HIDDEN_FIELDS);
    if (kept.path("endpoint").has("uri")) {
      kept.set("endpoint", kept.at("/endpoint/uri"));
    }
    // A secret's marker has a tag that differs in every run.
    return ChatFormat.arguments(
        TextNode.valueOf(SecretMarker.matcher(kept.toString()).replaceAll("[secret $1]")));
  }
}
