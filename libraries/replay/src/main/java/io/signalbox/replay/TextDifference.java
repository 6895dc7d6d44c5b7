package io.signalbox.replay;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A difference between a recording and its replay that only a judge or a person can assess.
 *
 * @param id equal only for the same tool, path and pair of texts, in every replay
 * @param step the index of its row in the comparison's steps, if it belongs to a call
 * @param tool the called tool, {@link #ANSWER} or {@link #ORDER}
 * @param path the JSON pointer of the value; empty for a whole value
 * @param verdict that of its decision, and undecided without one
 */
public record TextDifference(
    String id,
    Kind kind,
    Optional<Integer> step,
    String tool,
    String path,
    String recorded,
    String replayed,
    ReplayVerdict verdict,
    Optional<TextDecision> decision) {
  /** Stands for the final answer. No registered tool has a colon in its name. */
  public static final String ANSWER = "final:answer";

  /** Stands for the order of the effects. */
  public static final String ORDER = "effects:order";

  private static final int MAX_ADVISED = 10;

  /** What differs. A judge can compare the meaning of a {@link #TEXT} only. */
  public enum Kind {
    /** Free text in an argument or in the final answer. */
    @JsonProperty("text")
    TEXT,
    /** The form of a value: its type, null against absent, or the order of a list. */
    @JsonProperty("form")
    FORM,
    /** A value that the agent may generate in each run, such as a key or a timestamp. */
    @JsonProperty("generated")
    GENERATED,
    /** The order of effects that were not made together. */
    @JsonProperty("order")
    ORDER,
    /** The result of a tool that ran in the agent's own process. */
    @JsonProperty("result")
    RESULT
  }

  /** Returns the ID of a pair of texts. */
  public static String id(String tool, String path, String recorded, String replayed) {
    return JsonDigest.of(Json.tree(List.of(tool, path, recorded, replayed)));
  }

  /**
   * Returns a sentence, after a space, that names the exclusions for the generated values among
   * these. A decision cannot settle such a value, because the next run has another one.
   */
  public static String adviseExclusions(List<TextDifference> texts) {
    var generated = texts.stream().filter(it -> it.kind == Kind.GENERATED && it.decision.isEmpty());
    var places =
        generated.map(it -> it.place().replaceAll("/\\d+(?=/|$)", "/*").replace("'", "'\\''"));
    var flags = places.distinct().limit(MAX_ADVISED).map(it -> "--exclude '" + it + "'");
    String options = flags.collect(Collectors.joining(" "));
    return options.isEmpty()
        ? ""
        : " To leave out what the agent seems to generate in each run, use " + options + ".";
  }

  /** Returns its place as an exclusion names it, such as {@code send_mail:/body}. */
  public String place() {
    return path.isEmpty() ? tool : tool + ":" + path;
  }
}
