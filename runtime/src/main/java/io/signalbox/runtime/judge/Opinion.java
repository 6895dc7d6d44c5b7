package io.signalbox.runtime.judge;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;

/** The result of one policy check. */
public sealed interface Opinion {
  /** The result of a check that does not apply. */
  Opinion NONE = new Silent();

  record Silent() implements Opinion {}

  /** The rule allows the call so far. The last allowing rule is journalled. */
  record Allow(String rule) implements Opinion {}

  /** Refuses the call. Later checks are skipped. */
  record Refuse(String rule, String why) implements Opinion {}

  /**
   * Requires approval. If several checks require it, the call is held until all are satisfied.
   *
   * @param approvers entries of the form {@code role:NAME} or {@code user:ID}
   * @param why the reason that is shown to the approvers
   * @param detail supporting details, if any
   */
  record Ask(String rule, List<String> approvers, String why, Optional<JsonNode> detail)
      implements Opinion {
    public Ask {
      approvers = List.copyOf(approvers);
    }

    /** Creates a requirement without details. */
    public Ask(String rule, List<String> approvers, String why) {
      this(rule, approvers, why, Optional.empty());
    }
  }

  /** Records what a shadow rule would have decided. It does not affect the decision. */
  record Note(String rule, String what) implements Opinion {}

  /** Several results from a check that evaluates several rules. */
  record Many(List<Opinion> all) implements Opinion {
    public Many {
      all = List.copyOf(all);
    }
  }
}
