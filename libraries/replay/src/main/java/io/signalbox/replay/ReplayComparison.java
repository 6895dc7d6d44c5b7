package io.signalbox.replay;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The differences between a recording and its replay.
 *
 * @param verdict what is known for certain, or was decided
 * @param reason one sentence that explains the verdict
 * @param texts the differences that need a decision, with those that have one
 * @param answer present if the final answer has changed
 * @param excluded the exclusions that have matched a value
 * @param same whether both had the same effects apart from texts that look reworded, and the replay
 *     did not end on a failed model call; it ignores the final answer and all decisions
 * @param firstDivergence present unless they are the same; it may be a read or the failed model
 *     call
 * @param reads the differences in calls that change nothing and need no approval
 * @param reworded the effects that differ only in the wording of free text
 * @param steps both conversations, aligned row by row
 */
public record ReplayComparison(
    ReplayVerdict verdict,
    String reason,
    List<TextDifference> texts,
    Optional<Answer> answer,
    List<String> excluded,
    boolean same,
    Optional<Divergence> firstDivergence,
    Differences effects,
    Differences reads,
    List<Divergence> reworded,
    Cost cost,
    Latency latency,
    List<ReplayWarning> warnings,
    List<Row> steps) {
  public ReplayComparison {
    texts = List.copyOf(texts);
    excluded = List.copyOf(excluded);
    reworded = List.copyOf(reworded);
    warnings = List.copyOf(warnings);
    steps = List.copyOf(steps);
  }

  /** Returns the reworded effects, without those that differ only in generated values. */
  public List<Divergence> rewordedTexts() {
    Predicate<Change> isText =
        change -> Splitter.on('/').splitToStream(change.path()).noneMatch(GeneratedValues::canHold);
    return reworded.stream().filter(it -> it.changes().stream().anyMatch(isText)).toList();
  }

  /** The final answer of each side, without its excluded values. */
  public record Answer(JsonNode recorded, JsonNode replayed) {}

  /** The calls that only the replay has, that only the recording has, and that differ. */
  public record Differences(
      List<Divergence> added, List<Divergence> missing, List<Divergence> changed) {
    public Differences {
      added = List.copyOf(added);
      missing = List.copyOf(missing);
      changed = List.copyOf(changed);
    }
  }

  /**
   * One tool call that differs.
   *
   * @param step the index of its row in {@code steps}
   * @param kind {@code added}, {@code missing}, {@code changed} or {@code reworded}
   * @param summary one sentence for people
   * @param recorded together with {@code replayed}, the call's arguments on each side
   */
  public record Divergence(
      int step,
      String kind,
      String tool,
      String summary,
      Optional<JsonNode> recorded,
      Optional<JsonNode> replayed,
      List<Change> changes) {
    public Divergence {
      changes = List.copyOf(changes);
    }
  }

  /**
   * One difference between two calls of a tool.
   *
   * @param kind {@code value}, {@code wording}, {@code approval}, {@code policy} or {@code order}
   * @param path the JSON pointer of the argument; empty if the change concerns the whole call
   */
  public record Change(
      String kind, String path, Optional<JsonNode> recorded, Optional<JsonNode> replayed) {}

  /** The cost of the model calls, in millionths of a dollar. */
  public record Cost(long recordedMicros, long replayedMicros) {}

  /** The time from the first call to the last answer, and the part of it that models took. */
  public record Latency(
      long recordedMs, long replayedMs, long recordedModelMs, long replayedModelMs) {}

  /**
   * A step of either side, with its counterpart if it has one.
   *
   * @param kind {@code model} or {@code tool}
   * @param status {@code same}, {@code reworded}, {@code changed}, {@code added} or {@code missing}
   * @param effect whether a difference in this row makes the replay fail
   */
  public record Row(
      String kind,
      String status,
      boolean effect,
      Optional<JsonNode> recorded,
      Optional<JsonNode> replayed,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Change> changes) {
    public Row {
      changes = List.copyOf(changes);
    }
  }
}
