package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.CatchClause;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Finds the writes that a workflow's own {@code retry} can make again after they have succeeded.
 */
public final class RetriedWrites {
  private static final int MAX_WARNINGS = 20;
  private static final Optional<String> NEVER = Optional.of("${ false }");
  private static final Pattern LIST_INDEX = Pattern.compile("(?<=/)\\d{1,6}(?=/)");

  private RetriedWrites() {}

  /** Returns a warning for each such write. A tool that is not known counts as a write. */
  public static List<ValidationError> findWarnings(
      WorkflowDefinition definition, Function<String, Optional<ToolDefinition>> tools) {
    Map<String, WorkflowStep> inOrder = new TreeMap<>();
    for (var step : definition.steps().entrySet()) {
      var indexes = LIST_INDEX.matcher(step.getKey());
      String padded = indexes.replaceAll(it -> "0".repeat(6 - it.group().length()) + it.group());
      inOrder.put(padded, step.getValue());
    }
    List<ValidationError> warnings = new ArrayList<>();
    for (WorkflowStep step : inOrder.values()) {
      if (step.task() instanceof WorkflowTask.Try(StepList list, CatchClause caught)
          && caught.retry().filter(it -> !it.when().equals(NEVER)).isPresent()
          && !definition.ref().namespace().equals(InternalTools.CREWS)) {
        String prefix = list.pointer();
        List<WorkflowStep> body =
            inOrder.values().stream()
                .filter(it -> it.pointer().startsWith(prefix + "/"))
                .filter(
                    it ->
                        !it.pointer().substring(prefix.length()).contains("/signalbox/compensate/"))
                .toList();
        IntStream.range(0, body.size())
            .filter(i -> hasSecondEffect(body.get(i), tools) && canFailAfter(body, i, caught))
            .limit(MAX_WARNINGS - warnings.size())
            .mapToObj(i -> warning(step, body.get(i)))
            .forEach(warnings::add);
      }
    }
    return warnings;
  }

  private static ValidationError warning(WorkflowStep trying, WorkflowStep write) {
    return new ValidationError(
        write.pointer(),
        "The retry of '%s' runs all its tasks again, so it can repeat a write of '%s' that has succeeded. Give each call a try of its own, or use a tool that declares action.identity."
            .formatted(trying.name(), write.name()));
  }

  /** A retried agent keeps its calls, and an identity holds a repeated one. */
  private static boolean hasSecondEffect(
      WorkflowStep step, Function<String, Optional<ToolDefinition>> tools) {
    boolean isHarmless =
        step.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with)
            && (kind == CallKind.AGENT
                || with.path("method").asText().matches("(?i)put|delete")
                || tools
                    .apply(with.path("tool").asText())
                    .flatMap(ToolDefinition::action)
                    .filter(it -> !it.identity().isEmpty())
                    .isPresent());
    return !isHarmless && RejectionRule.mayWrite(step, tools);
  }

  private static boolean canFailAfter(List<WorkflowStep> body, int index, CatchClause caught) {
    WorkflowStep write = body.get(index);
    JsonNode filter = caught.with();
    boolean catchesMistakes =
        filter.path("status").asInt(400) == 400
            && filter.path("type").asText("/expression").matches(".*/(expression|validation)");
    Predicate<WorkflowStep> continuesAfterIt =
        it ->
            it.task() instanceof WorkflowTask.For
                || it.task() instanceof WorkflowTask.Mapping
                || it.task() instanceof WorkflowTask.Fork
                || (it.task() instanceof WorkflowTask.Call call
                    && call.kind() == CallKind.WORKFLOW
                    && !call.with().path("namespace").asText().equals(InternalTools.CREWS))
                || (catchesMistakes && (it.source().has("output") || it.source().has("export")));
    return body.stream()
            .filter(it -> (write.pointer() + "/").startsWith(it.pointer() + "/"))
            .anyMatch(continuesAfterIt)
        || body.stream()
            .skip(index + 1L)
            .anyMatch(it -> catchesMistakes || !(it.task() instanceof WorkflowTask.Set));
  }
}
