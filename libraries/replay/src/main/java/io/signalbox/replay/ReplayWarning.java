package io.signalbox.replay;

import java.util.List;
import java.util.Optional;

/**
 * Something that limits what a replay protects or proves.
 *
 * @param code a stable name, such as {@code local-tools}
 */
public record ReplayWarning(String code, String message) {
  /** The code of the warning that the replay's last model call failed. */
  public static final String MODEL_FAILED = "model-failed";

  /** The code of the warning that there was no effect and no final answer to compare. */
  public static final String NOTHING_COMPARED = "nothing-compared";

  /** The code of the warning that texts differ and have no decision. */
  public static final String TEXTS_NOT_CHECKED = "texts-not-checked";

  /** The code of the warning that an exclusion has matched no value. */
  public static final String UNUSED_EXCLUSIONS = "unused-exclusions";

  /** Returns the warning about these tools of the agent's own process, unless there are none. */
  public static Optional<ReplayWarning> ofLocalTools(List<String> names) {
    String message =
        "These tools run in the agent's own process, where a replay cannot intercept them,"
            + " so they act for real: %s.".formatted(String.join(", ", names));
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(new ReplayWarning("local-tools", message));
  }
}
