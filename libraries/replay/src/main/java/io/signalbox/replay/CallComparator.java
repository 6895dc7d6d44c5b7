package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.CharMatcher;
import com.google.common.base.Suppliers;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.RecordedToolNames;
import io.signalbox.protocol.recording.Recording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares tool calls with what one recording knows about its tools and its values. The answers of
 * a replay and its comparison both use it, so they agree. Thread-safe and pure.
 */
final class CallComparator {
  /** A call is compared with at most this many others, which bounds the time. */
  static final int MAX_CANDIDATES = 50;

  /** Two calls can have the same shorter text, such as a subject, by chance. */
  private static final int MIN_SPACES = 3;

  private static final ArgumentSchema NO_SCHEMA = ArgumentSchema.of(Json.object());

  private final Map<String, ArgumentSchema> schemas = new HashMap<>();
  private final Set<String> gatewayTools = new TreeSet<>();
  private final GeneratedValues generated;
  private final ArgumentExclusions exclusions;
  private final boolean isThread;

  /** Each longer text of a recorded call, after the name of its tool. */
  private final Supplier<Set<List<String>>> sentences;

  /** Creates the comparator for a recording, and for the gateway tools that its replay called. */
  CallComparator(Recording recorded, List<String> calledTools, ArgumentExclusions exclusions) {
    this.exclusions = exclusions;
    recorded.tools().forEach(it -> schemas.put(it.name(), ArgumentSchema.of(it.parameters())));
    gatewayTools.addAll(schemas.keySet());
    gatewayTools.addAll(recorded.calledGatewayTools());
    gatewayTools.addAll(calledTools);
    this.generated = GeneratedValues.of(recorded);
    this.isThread = recorded.source().kind().equals("thread");
    this.sentences =
        Suppliers.memoize(
            () ->
                recorded
                    .toolSteps()
                    .flatMap(
                        call -> sentencesIn(call.arguments()).map(it -> List.of(call.tool(), it)))
                    .collect(Collectors.toSet()));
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
    Stream<String> candidates = gatewayTools.stream().filter(it -> standsFor(written, it));
    return candidates.max(Comparator.comparingInt(String::length)).orElse(written);
  }

  /** A thread knows a gateway tool only by the name that the model wrote, which has a prefix. */
  boolean standsFor(String written, String gatewayTool) {
    return isThread
        ? RecordedToolNames.refersTo(written, gatewayTool)
        : RecordedToolNames.isSame(written, gatewayTool);
  }

  JsonNode normalize(String tool, JsonNode arguments) {
    return ArgumentComparator.withoutDefaults(exclusions.apply(tool, arguments), schemaOf(tool));
  }

  private ArgumentSchema schemaOf(String tool) {
    return schemas.getOrDefault(tool, NO_SCHEMA);
  }

  /** Returns the differences between a recorded call and these normalized arguments. */
  List<ReplayComparison.Change> compare(IndexedCall recorded, JsonNode arguments) {
    List<ReplayComparison.Change> changes =
        ArgumentComparator.compare(
            recorded.arguments(), arguments, schemaOf(recorded.tool()), generated);
    changes.replaceAll(
        it ->
            recorded.isEffect() && isTextOfAnotherEffect(recorded, it)
                ? new ReplayComparison.Change("value", it.path(), it.recorded(), it.replayed())
                : it);
    return changes;
  }

  /** The exact text of another recorded effect was mixed up or repeated, and not reworded. */
  private boolean isTextOfAnotherEffect(IndexedCall recorded, ReplayComparison.Change change) {
    return change.kind().equals(ArgumentComparator.WORDING)
        && change
            .replayed()
            .filter(it -> sentences.get().contains(List.of(recorded.step().tool(), it.asText())))
            .isPresent();
  }

  private static Stream<String> sentencesIn(JsonNode value) {
    return value.isContainerNode()
        ? value.valueStream().flatMap(CallComparator::sentencesIn)
        : Stream.of(value.asText()).filter(it -> CharMatcher.is(' ').countIn(it) >= MIN_SPACES);
  }

  /** Returns whether these normalized arguments have no difference that is certain. */
  boolean mayBeSame(IndexedCall recorded, JsonNode arguments) {
    return compareExactly(recorded.tool(), recorded.arguments(), arguments).stream()
        .allMatch(it -> it.doubt().isPresent());
  }

  /** Returns every difference between two values of a tool's arguments, or two final answers. */
  List<ExactComparator.Difference> compareExactly(String tool, JsonNode before, JsonNode now) {
    return ExactComparator.compare(before, now, schemaOf(tool), generated);
  }

  boolean isReworded(IndexedCall recorded, JsonNode arguments) {
    return ArgumentComparator.isOnlyWording(compare(recorded, arguments));
  }
}
