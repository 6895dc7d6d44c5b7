package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.guard.Action;
import io.signalbox.protocol.guard.Check;
import io.signalbox.protocol.guard.DetectorSpec;
import io.signalbox.protocol.guard.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses the checks of a guardrail. The remaining fields of a check are the options of its
 * detector.
 */
final class GuardrailChecks {
  private static final List<String> STAGES = List.of("input", "arguments", "result", "output");
  private static final List<String> ACTIONS = List.of("allow", "flag", "redact", "ask", "block");

  private GuardrailChecks() {}

  static List<Check> read(JsonNode checks, Map<String, DetectorSpec> specs, Fields fields) {
    List<Check> read = new ArrayList<>();
    if (!checks.isArray() || checks.isEmpty()) {
      fields.fault("checks", "must be an array with at least one check");
      return read;
    }
    for (int i = 0; i < checks.size(); i++) {
      read.add(check(checks.get(i), "checks/" + i, specs, fields));
    }
    return read;
  }

  private static Check check(
      JsonNode node, String at, Map<String, DetectorSpec> specs, Fields fields) {
    String detector = node.path("detector").asText();
    Optional<DetectorSpec> spec = Optional.ofNullable(specs.get(detector));
    if (spec.isEmpty()) {
      fault(
          fields, at + "/detector", "must be one of " + specs.keySet().stream().sorted().toList());
    }
    Set<String> options = spec.map(DetectorSpec::optionNames).orElse(Set.of());
    List<Stage> on = new ArrayList<>();
    for (JsonNode stage : node.path("on")) {
      if (STAGES.contains(stage.asText())) {
        on.add(Stage.valueOf(stage.asText().toUpperCase(Locale.ROOT)));
      } else {
        fault(fields, at + "/on", "must contain only " + STAGES);
      }
    }
    if (on.isEmpty()) {
      spec.map(DetectorSpec::defaultStages).ifPresent(on::addAll);
    }
    if (on.isEmpty()) {
      fault(fields, at + "/on", "must name at least one of " + STAGES);
    }
    String defaultAction =
        spec.flatMap(DetectorSpec::defaultAction)
            .map(it -> it.name().toLowerCase(Locale.ROOT))
            .orElse("");
    String action = node.path("action").asText(defaultAction);
    if (!ACTIONS.contains(action)) {
      fault(fields, at + "/action", "must be one of " + ACTIONS);
      action = "block";
    }
    ObjectNode told = node instanceof ObjectNode object ? object.deepCopy() : Json.object();
    told.remove(List.of("detector", "on", "action"));
    for (String name : (Iterable<String>) told::fieldNames) {
      if (!options.contains(name)) {
        fault(fields, at + "/" + name, "is not an option of detector " + detector);
      }
    }
    spec.ifPresent(
        it -> it.validate(told, (option, message) -> fault(fields, at + "/" + option, message)));
    return new Check(detector, on, Action.valueOf(action.toUpperCase(Locale.ROOT)), told);
  }

  private static void fault(Fields fields, String at, String message) {
    fields.faultAt("/" + at, message);
  }
}
