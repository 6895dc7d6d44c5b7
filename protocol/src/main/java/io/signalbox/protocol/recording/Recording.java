package io.signalbox.protocol.recording;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything that a job, a thread, a session or a run asked of models and tools, with the answers.
 * A replay needs nothing else. Its JSON form is portable, and grows linearly with the conversation.
 *
 * @param input {@code {task}} for a job, {@code {agent, messages: [{message, data}]}} for a session
 *     or a message to an agent, and {@code {namespace, name, input, failure}} for any other run. A
 *     case may add a {@link RecordedHistory}, each {@link RecordedWait}, and a {@link
 *     RecordedFailure} to each message.
 * @param steps in the order in which they began; a step refers to another by its index
 * @param result the output of a run, or else the text of the last reply
 */
public record Recording(
    int version,
    Source source,
    JsonNode input,
    List<Tool> tools,
    List<RecordedStep> steps,
    Optional<JsonNode> result,
    long durationMs) {
  /** The version of the JSON form that this release writes and reads. */
  public static final int VERSION = 1;

  /** The field of a session's or a run's input that has the day on which it began, in UTC. */
  public static final String DATE = "date";

  /** The most steps that a recording can have. */
  public static final int MAX_STEPS = 10_000;

  public Recording {
    tools = List.copyOf(tools);
    steps = List.copyOf(steps);
    checkArgument(version == VERSION, "its version is %s, not %s", version, VERSION);
    checkArgument(steps.size() <= MAX_STEPS, "it has more than %s steps", MAX_STEPS);
    for (int i = 0; i < steps.size(); i++) {
      requireValidLinks(steps, i);
    }
  }

  /**
   * The origin of a recording.
   *
   * @param kind {@code job}, {@code thread}, {@code session} or {@code run}
   * @param id the job's name, the thread's or the run's id, or {@code AGENT/SESSION}
   * @param runs together with {@code threads}, the ids whose erasure must reach every copy
   */
  public record Source(String kind, String id, List<String> runs, List<String> threads) {
    public Source {
      runs = List.copyOf(runs);
      threads = List.copyOf(threads);
    }
  }

  /**
   * The interface of a gateway tool.
   *
   * @param raw whether its results are in the format of the Model Context Protocol
   */
  public record Tool(
      String name,
      String description,
      JsonNode parameters,
      ToolRisk risk,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean raw) {}

  /**
   * Returns the day on which the recorded agents began, unless an earlier version recorded them.
   */
  public Optional<LocalDate> findDate() {
    try {
      return Optional.of(LocalDate.parse(input.path(DATE).asText()));
    } catch (DateTimeParseException _) {
      return Optional.empty();
    }
  }

  /** Reads the JSON form, and refuses one that is incomplete or inconsistent. */
  public static Recording parse(JsonNode json) {
    try {
      return RecordingParser.parse(json);
    } catch (IllegalArgumentException e) {
      throw RefusalException.invalid("The recording is not valid: " + e.getMessage() + ".");
    }
  }

  private static void requireValidLinks(List<RecordedStep> steps, int index) {
    Optional<Integer> link =
        switch (steps.get(index)) {
          case RecordedStep.ModelStep it -> it.request().base();
          case RecordedStep.ToolStep it -> it.askedBy();
        };
    int length = 0;
    if (link.isPresent()) {
      if (link.get() < 0
          || link.get() >= index
          || !(steps.get(link.get()) instanceof RecordedStep.ModelStep base)) {
        throw new IllegalArgumentException("step " + index + " refers to no earlier model step");
      }
      length = base.request().shared() + base.request().messages().size();
    }
    if (steps.get(index) instanceof RecordedStep.ModelStep it
        && (it.request().shared() < 0
            || it.request().shared() > length
            || !it.request().fields().map(JsonNode::isObject).orElse(link.isPresent()))) {
      throw new IllegalArgumentException("the request of step " + index + " is incomplete");
    }
  }

  /** Returns a copy with other tools. In a job's thread, their risks decide what is an effect. */
  public Recording withTools(List<Tool> others) {
    Recording copy = new Recording(version, source, input, others, steps, result, durationMs);
    Map<String, Optional<Tool>> known = new HashMap<>();
    UnaryOperator<RecordedStep> classify =
        step ->
            step instanceof RecordedStep.ToolStep call && call.local()
                ? known
                    .computeIfAbsent(call.tool(), copy::gatewayToolOf)
                    .<RecordedStep>map(it -> call.withEffect(it.risk() != ToolRisk.READ))
                    .orElse(step)
                : step;
    List<RecordedStep> classified = steps.stream().map(classify).toList();
    return new Recording(version, source, input, others, classified, result, durationMs);
  }

  /** Returns a copy with another input. */
  public Recording withInput(JsonNode other) {
    return new Recording(version, source, other, tools, steps, result, durationMs);
  }

  public Stream<RecordedStep.ModelStep> modelSteps() {
    return steps.stream()
        .filter(RecordedStep.ModelStep.class::isInstance)
        .map(RecordedStep.ModelStep.class::cast);
  }

  public Stream<RecordedStep.ToolStep> toolSteps() {
    return steps.stream()
        .filter(RecordedStep.ToolStep.class::isInstance)
        .map(RecordedStep.ToolStep.class::cast);
  }

  /** Returns the names of the called tools that ran in the agent's own process. */
  public List<String> localTools() {
    var names = toolSteps().filter(RecordedStep.ToolStep::local).map(RecordedStep.ToolStep::tool);
    return names.distinct().filter(it -> gatewayToolOf(it).isEmpty()).sorted().toList();
  }

  /** A thread lists every call as local, although a job may have sent it to the gateway. */
  private Optional<Tool> gatewayToolOf(String written) {
    boolean isThreadOfJob =
        source.kind().equals("thread")
            && source.runs().stream().anyMatch(it -> it.endsWith(".job") || it.endsWith("_job"));
    return tools.stream()
        .filter(it -> isThreadOfJob && RecordedToolNames.refersTo(written, it.name()))
        .max(Comparator.comparingInt(it -> it.name().length()));
  }

  /** Returns the names of the called tools that are not local. */
  public List<String> calledGatewayTools() {
    var names = toolSteps().filter(it -> !it.local()).map(RecordedStep.ToolStep::tool);
    return names.distinct().toList();
  }

  /** Returns the usage of all model steps. */
  public Usage usage() {
    return modelSteps().map(RecordedStep.ModelStep::usage).reduce(Usage.NONE, Usage::plus);
  }

  /**
   * Returns the whole request body of the model step with this index. The body shares its values
   * with the recording, so only its top level may be changed.
   */
  public ObjectNode request(int index) {
    RecordedStep.ModelStep step = (RecordedStep.ModelStep) steps.get(index);
    Deque<JsonNode> messages = new ArrayDeque<>();
    Optional<JsonNode> fields = Optional.empty();
    int needed = Integer.MAX_VALUE;
    Optional<Integer> next = Optional.of(index);
    while (next.isPresent() && (needed > 0 || fields.isEmpty())) {
      RecordedStep.Request part = ((RecordedStep.ModelStep) steps.get(next.get())).request();
      int own = Math.clamp((long) needed - part.shared(), 0, part.messages().size());
      part.messages().subList(0, own).reversed().forEach(messages::addFirst);
      needed = Math.min(needed, part.shared());
      fields = fields.or(part::fields);
      next = part.base();
    }
    ObjectNode body = Json.object().setAll((ObjectNode) fields.orElseThrow());
    if (!messages.isEmpty()) {
      body.putArray(step.api().messagesField()).addAll(messages);
    }
    return body;
  }

  /** Reads a recording that came from outside, and names the place of the first fault. */
  private static final class RecordingParser {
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
      List<RecordedStep> all = recording.steps();
      for (int step : waits.stream().flatMap(it -> it.step().stream()).toList()) {
        checkArgument(
            step >= 0 && step < all.size() && all.get(step) instanceof RecordedStep.ToolStep,
            "/input/waits refers to no tool step");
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
          checkArgument(step.path("outcome").has("result"), "%s/outcome/result is missing", at);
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
        checkArgument(!value.isMissingNode() && !value.isNull(), "%s/%s is missing", at, field);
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
}
