package io.signalbox.protocol.recording;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.stream.Collectors;

/** Reads a recording that came from outside, and names the place of the first fault. */
final class RecordingParser {
  private RecordingParser() {}

  /** Throws {@link IllegalArgumentException} with the cause if the recording is not valid. */
  static Recording parse(JsonNode json) {
    require(json, "", "version");
    if (json.path("version").asInt() != Recording.VERSION) {
      throw new IllegalArgumentException(
          "its version is %s, and this gateway reads version %d"
              .formatted(json.path("version"), Recording.VERSION));
    }
    require(json, "", "source", "source/kind", "source/id", "input", "tools", "steps");
    for (int i = 0; i < json.path("tools").size(); i++) {
      require(json, "/tools/" + i, "name", "description", "parameters", "risk");
    }
    for (int i = 0; i < json.path("steps").size(); i++) {
      requireStep(json, "/steps/" + i);
    }
    Recording recording;
    try {
      recording = Json.fromTree(json, Recording.class);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(describe(e), e);
    }
    requireValidWaits(recording);
    return recording;
  }

  private static void requireValidWaits(Recording recording) {
    List<RecordedWait> waits;
    try {
      waits = RecordedWait.in(recording);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("/input/waits has a wrong value", e);
    }
    if (waits.stream()
        .flatMap(it -> it.step().stream())
        .anyMatch(
            it ->
                it < 0
                    || it >= recording.steps().size()
                    || !(recording.steps().get(it) instanceof RecordedStep.ToolStep))) {
      throw new IllegalArgumentException("/input/waits refers to no tool step");
    }
  }

  private static void requireStep(JsonNode json, String at) {
    JsonNode step = json.at(at);
    if (step.path("kind").asText().equals("model")) {
      require(json, at, "api", "model", "request", "request/messages", "usage");
      if (ModelApi.parse(step.path("api").asText())
          .filter(it -> !List.of(ModelApi.BEDROCK, ModelApi.OLLAMA).contains(it))
          .isEmpty()) {
        throw new IllegalArgumentException(at + "/api is no API of a client");
      }
    } else {
      require(json, at, "kind", "tool", "arguments", "effect");
      if (step.hasNonNull("approval")) {
        require(json, at + "/approval", "decision", "rules");
      }
    }
    switch (step.at("/outcome/outcome").asText()) {
      case "succeeded" -> {
        require(json, at + "/outcome", "usage");
        if (!step.path("outcome").has("result")) {
          throw new IllegalArgumentException(at + "/outcome/result is missing");
        }
      }
      case "failed" -> require(json, at + "/outcome", "kind", "status", "detail");
      case "unknown" -> require(json, at + "/outcome", "detail");
      case "" -> {}
      default -> throw new IllegalArgumentException(at + "/outcome is no result and no failure");
    }
  }

  private static void require(JsonNode json, String at, String... fields) {
    for (String field : fields) {
      JsonNode value = json.at(at + "/" + field);
      if (value.isMissingNode() || value.isNull()) {
        throw new IllegalArgumentException(at + "/" + field + " is missing");
      }
    }
  }

  private static String describe(IllegalArgumentException failure) {
    if (!(failure.getCause() instanceof JsonMappingException cause)) {
      return "it has another form";
    }
    if (cause.getPath().isEmpty() && cause.getCause() instanceof IllegalArgumentException own) {
      return String.valueOf(own.getMessage());
    }
    return cause.getPath().stream()
            .map(it -> it.getIndex() < 0 ? it.getFieldName() : String.valueOf(it.getIndex()))
            .collect(Collectors.joining("/", "/", ""))
        + " has a wrong value";
  }
}
