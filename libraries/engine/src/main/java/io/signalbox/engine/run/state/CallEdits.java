package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Who has changed the arguments of one call. It is folded from the call's votes, so it outlasts
 * every wait between two requests. All methods are pure.
 *
 * @param last the latest edit as approvers see it. A guardrail's review has none, because the
 *     replaced arguments contain the finding.
 * @param editors the author of the latest edit, and the editors of earlier attempts
 * @param spent the editors who have given their one approval
 */
public record CallEdits(Optional<JsonNode> last, List<String> editors, List<String> spent) {
  private static final CallEdits NONE = new CallEdits(Optional.empty(), List.of(), List.of());

  public CallEdits {
    editors = List.copyOf(editors);
    spent = List.copyOf(spent);
  }

  /** Returns the edits of the execution's call. */
  public static CallEdits of(TaskExecution execution) {
    return CallApprovals.of(execution).edits().orElse(NONE);
  }

  /**
   * Returns the edits after a vote that the approval already has. A retry starts from the edited
   * arguments, so the editor of an earlier attempt is spent only by approving again.
   */
  static Optional<CallEdits> after(
      Optional<CallEdits> edits, RunEvent.ApprovalDecided event, ApprovalView approval) {
    CallEdits before = edits.orElse(NONE);
    String voter = event.vote().by();
    boolean isEdit = event.arguments().isPresent();
    Stream<String> earlier =
        approval
            .details()
            .path(ApprovalView.EARLIER_DECISIONS_FIELD)
            .valueStream()
            .filter(it -> it.has("arguments"))
            .map(it -> it.path("by").asText());
    List<String> editors =
        Stream.concat(isEdit ? Stream.of(voter) : before.editors.stream(), earlier)
            .distinct()
            .toList();
    var next =
        new CallEdits(
            approval
                .details()
                .optional(ApprovalView.LAST_EDIT_FIELD)
                .or(() -> before.last.filter(_ -> !isEdit)),
            editors,
            editors.stream().filter(it -> it.equals(voter) || before.spent.contains(it)).toList());
    return Optional.of(next).filter(it -> approval.tool().isPresent() && !it.equals(NONE));
  }

  /** A fork keeps no approval, so each editor may give one again. */
  CallEdits inFork() {
    return new CallEdits(last, editors, List.of());
  }
}
