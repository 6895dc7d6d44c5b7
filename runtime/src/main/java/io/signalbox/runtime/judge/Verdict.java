package io.signalbox.runtime.judge;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;

/** The decision on a tool call. */
public sealed interface Verdict {
  /** Returns the rule that led to the decision. */
  String rule();

  /** Returns what shadow rules would have decided. */
  List<Opinion.Note> notes();

  /** Returns the reason for each required approval, as approvers see it. */
  static ArrayNode reasons(List<Opinion.Ask> asks) {
    ArrayNode all = JsonNodeFactory.instance.arrayNode();
    for (Opinion.Ask ask : asks) {
      ObjectNode reason = all.addObject().put("rule", ask.rule()).put("why", ask.why());
      ask.detail().ifPresent(it -> reason.set("detail", it));
    }
    return all;
  }

  /** The call may be sent. */
  record Allowed(String rule, ToolDefinition tool, List<Opinion.Note> notes) implements Verdict {
    public Allowed {
      notes = List.copyOf(notes);
    }
  }

  /**
   * The call is held until it is approved.
   *
   * @param rule the first rule that requires approval
   * @param asks the required approvals, at least one, in the order of the checks
   */
  record Held(String rule, ToolDefinition tool, List<Opinion.Ask> asks, List<Opinion.Note> notes)
      implements Verdict {
    public Held {
      asks = List.copyOf(asks);
      notes = List.copyOf(notes);
    }

    /** Returns everyone who may approve. */
    public List<String> approvers() {
      return asks.stream().flatMap(ask -> ask.approvers().stream()).distinct().toList();
    }
  }

  /** The call is refused. */
  record Refused(String rule, String why, List<Opinion.Note> notes) implements Verdict {
    public Refused {
      notes = List.copyOf(notes);
    }
  }
}
