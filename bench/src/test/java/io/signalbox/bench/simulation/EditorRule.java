package io.signalbox.bench.simulation;

import io.signalbox.bench.simulation.Refund.TaskAttempt;
import io.signalbox.protocol.run.ApprovalView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Says whom a request excludes for an earlier edit. The safe defaults must bar the editor of this
 * attempt, and those of the run's reviews. They may bar the editor of an earlier attempt, but
 * nobody else.
 */
final class EditorRule {
  private final boolean hasSafeDefaults;
  private final Set<Voter> editors = new HashSet<>();
  private final Map<String, Set<Voter>> reviewEditorsByRun = new HashMap<>();

  EditorRule(boolean hasSafeDefaults) {
    this.hasSafeDefaults = hasSafeDefaults;
  }

  void onEdit(Ballot ballot, TaskAttempt attempt, ApprovalView.Vote vote) {
    Voter editor = Voter.of(vote.by());
    editors.addAll(List.of(editor, Voter.of(vote.approver())));
    if (ballot.request.tool().isPresent()) {
      attempt.editor = Optional.of(editor);
    } else {
      reviewEditorsByRun.computeIfAbsent(ballot.run, _ -> new HashSet<>()).add(editor);
    }
  }

  void bar(Ballot ballot, TaskAttempt attempt) {
    if (!hasSafeDefaults) {
      return;
    }
    List<String> barred = ballot.request.terms().orElseThrow().neverBy();
    editors.stream().filter(it -> barred.contains(it.id)).forEach(ballot.editors::add);
    if (ballot.request.tool().isPresent()) {
      attempt.editor.ifPresent(ballot.editors::add);
      ballot.editors.addAll(reviewEditorsByRun.getOrDefault(ballot.run, Set.of()));
    }
  }
}
