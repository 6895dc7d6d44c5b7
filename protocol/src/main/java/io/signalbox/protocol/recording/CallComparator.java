package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares tool calls with what one recording knows about its tools and its values. The answers of
 * a replay and its comparison both use it, so they agree. Thread-safe and pure.
 */
final class CallComparator {
  /** A call is compared with at most this many others, which bounds the time. */
  static final int MAX_CANDIDATES = 50;

  private static final ArgumentSchema NO_SCHEMA = ArgumentSchema.of(Json.object());

  private final Map<String, ArgumentSchema> schemas = new HashMap<>();
  private final Set<String> gatewayTools = new TreeSet<>();
  private final GeneratedValues generated;
  private final boolean isThread;

  /** Creates the comparator for a recording, and for the gateway tools that its replay called. */
  CallComparator(Recording recorded, List<String> calledTools) {
    recorded.tools().forEach(it -> schemas.put(it.name(), ArgumentSchema.of(it.parameters())));
    gatewayTools.addAll(schemas.keySet());
    gatewayTools.addAll(recorded.calledGatewayTools());
    gatewayTools.addAll(calledTools);
    this.generated = GeneratedValues.of(recorded);
    this.isThread = recorded.source().kind().equals("thread");
  }

  /** Returns the tool steps of the recording or of its replay. */
  List<IndexedCall> calls(Recording recording) {
    Map<String, String> localNames = new HashMap<>();
    List<IndexedCall> calls = new ArrayList<>();
    for (int i = 0; i < recording.steps().size(); i++) {
      if (recording.steps().get(i) instanceof RecordedStep.ToolStep step) {
        String tool =
            step.local() ? localNames.computeIfAbsent(step.tool(), this::resolve) : step.tool();
        JsonNode arguments = normalize(tool, step.arguments());
        calls.add(new IndexedCall(i, step, tool, arguments, JsonDigest.of(arguments)));
      }
    }
    return calls;
  }

  private String resolve(String written) {
    return gatewayTools.stream()
        .filter(it -> standsFor(written, it))
        .max(Comparator.comparingInt(String::length))
        .orElse(written);
  }

  /** A thread knows a gateway tool only by the name that the model wrote, which has a prefix. */
  boolean standsFor(String written, String gatewayTool) {
    return isThread
        ? RecordedToolNames.refersTo(written, gatewayTool)
        : RecordedToolNames.isSame(written, gatewayTool);
  }

  JsonNode normalize(String tool, JsonNode arguments) {
    return ArgumentComparator.withoutDefaults(arguments, schemas.getOrDefault(tool, NO_SCHEMA));
  }

  /** Returns the differences between a recorded call and these normalized arguments. */
  List<ReplayComparison.Change> compare(IndexedCall recorded, JsonNode arguments) {
    return ArgumentComparator.compare(
        recorded.arguments(),
        arguments,
        schemas.getOrDefault(recorded.tool(), NO_SCHEMA),
        generated);
  }

  boolean isReworded(IndexedCall recorded, JsonNode arguments) {
    return ArgumentComparator.isOnlyWording(compare(recorded, arguments));
  }
}
