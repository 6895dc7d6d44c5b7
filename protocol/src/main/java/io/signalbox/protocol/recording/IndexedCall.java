package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.util.ArrayList;
import java.util.List;

/**
 * A tool step with its place in its recording, and with its arguments in the form to compare.
 *
 * @param digest equal for equal arguments
 */
record IndexedCall(int index, RecordedStep.ToolStep step, JsonNode arguments, String digest) {
  /** Returns the tool steps of a recording, without the defaults that the other one declares. */
  static List<IndexedCall> all(Recording recording, Recording withSchemas) {
    List<IndexedCall> calls = new ArrayList<>();
    for (int i = 0; i < recording.steps().size(); i++) {
      if (recording.steps().get(i) instanceof RecordedStep.ToolStep step) {
        JsonNode arguments = normalize(withSchemas, step.tool(), step.arguments());
        calls.add(new IndexedCall(i, step, arguments, JsonDigest.of(arguments)));
      }
    }
    return calls;
  }

  static JsonNode normalize(Recording recording, String tool, JsonNode arguments) {
    return ArgumentComparator.withoutDefaults(
        arguments,
        recording.tools().stream()
            .filter(it -> it.name().equals(tool))
            .findFirst()
            .map(Recording.Tool::parameters)
            .orElseGet(Json::object));
  }

  /** A thread knows a gateway tool only by the name that the model wrote. */
  boolean isOf(String gatewayTool) {
    return step.tool().equals(gatewayTool)
        || (step.local() && RecordedToolNames.refersTo(step.tool(), gatewayTool));
  }

  boolean hasToolOf(IndexedCall other) {
    return isOf(other.step.tool()) || other.isOf(step.tool());
  }

  /** A read counts too if a person must approve it. */
  boolean isEffect() {
    return step.effect() || step.needsApproval();
  }

  boolean isRewordedAs(JsonNode other) {
    return ArgumentComparator.isOnlyWording(ArgumentComparator.compare(arguments, other));
  }
}
