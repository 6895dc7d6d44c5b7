package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.Trail;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Submits approval decisions from any channel to the requesting run, which validates them. Refused
 * decisions are recorded in the audit trail.
 */
public final class Decisions {
  private final Rooms rooms;
  private final Trail trail;

  public Decisions(Rooms rooms, Trail trail) {
    this.rooms = rooms;
    this.trail = trail;
  }

  /**
   * A person's decision.
   *
   * @param arguments replacement arguments for the call
   * @param argumentsHash the hash of the arguments that the person saw
   * @param via the channel through which the decision arrived, if it was not the API
   */
  public record Decision(
      String word,
      Principal by,
      Optional<String> reason,
      Optional<JsonNode> arguments,
      Optional<String> argumentsHash,
      Optional<String> via) {}

  public CompletionStage<ApprovalView> decide(RunId run, String approval, Decision it) {
    return rooms
        .runs()
        .approval(
            run,
            it.arguments(),
            (arguments, to) ->
                new RunCommand.Decide(
                    approval,
                    it.word(),
                    it.by(),
                    it.reason(),
                    arguments,
                    it.argumentsHash(),
                    it.via(),
                    to))
        .whenComplete(
            (_, failure) -> {
              if (failure != null) {
                refused(run, approval, it, failure);
              }
            });
  }

  /** Records an attempt by an unknown person to decide through an invalid link. */
  public void tried(String tenant, String rule, String what) {
    trail.tell(
        AuditNote.refused(tenant, "unknown", "approval.decide", "link", rule).with("why", what));
  }

  /** Records a verified Slack delivery whose user is not mapped to a principal. */
  public void unmapped(String tenant, String who, String approval, String why) {
    trail.tell(
        AuditNote.refused(
                tenant, who, "approval.decide", "approval:" + approval, "approval-mapping")
            .with("why", why));
  }

  private void refused(RunId run, String approval, Decision it, Throwable failure) {
    Problem problem = Problems.of(failure);
    if (problem.status() >= 500) {
      return; // Nothing was decided, and the request can be retried.
    }
    JsonNode told = problem.answer("").body().orElseThrow();
    AuditNote note =
        AuditNote.refused(
            run.tenant(),
            it.by().id(),
            "approval.decide",
            "approval:" + approval,
            told.path("rule").asText("approval-" + problem.status()));
    trail.tell(
        note.with("why", problem.detail())
            .with("decision", it.word())
            .with("via", it.via().orElse("api"))
            .with("run", run.id()));
  }
}
