package io.signalbox.http.runs;

import static io.signalbox.protocol.support.concurrent.Blocking.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.view.Views;
import io.signalbox.text.credential.CredentialMasker;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds what the requester of a run must know about the approvals in it and in its child runs:
 * which one it waits for, and which ones were edited. Methods block.
 */
public record RunApprovalReader(ModuleClients modules, ApiCall call) {
  /** The key of the edits in the metadata of an MCP result or an A2A task. */
  public static final String EDITS = "io.signalbox/edits";

  private static final int MAX_RUNS = 50;
  private static final int HISTORY_PAGE = 200;

  /**
   * An approval in which a person changed the arguments.
   *
   * @param arguments present if the requester may read the approval's run
   */
  public record Edit(String approval, Optional<JsonNode> arguments) {}

  /**
   * Returns the ID of an open approval in the run, or else in the first descendant that has one.
   */
  public Optional<String> findAwaited(RunView run) {
    Deque<String> children = new ArrayDeque<>();
    Optional<RunView> next = Optional.of(run);
    for (int read = 0; read < MAX_RUNS; read++) {
      Optional<String> approval = next.flatMap(it -> it.awaited("approval").findFirst());
      next.ifPresent(it -> it.awaited("run").toList().reversed().forEach(children::push));
      if (approval.isPresent() || children.isEmpty()) {
        return approval;
      }
      next = find(new RunId(call.tenant(), children.pop()));
    }
    return Optional.empty();
  }

  /** Does the same for a run that may not have started yet. */
  public Optional<String> findAwaited(String run) {
    return find(new RunId(call.tenant(), run)).flatMap(this::findAwaited);
  }

  /** Returns these edits of a run. The right to start a run does not include reading its calls. */
  public List<Edit> findEdits(List<String> approvals) {
    return approvals.stream()
        .map(id -> new Edit(id, mayRead(id) ? findArguments(id) : Optional.empty()))
        .toList();
  }

  private boolean mayRead(String approval) {
    return find(ApprovalIds.runOf(call.tenant(), approval))
        .filter(it -> call.caller().rights().allowsIn(it.workflow().namespace(), "run:read"))
        .filter(
            it -> call.visibility().accessTo(it.ownerOrAdministrators()).allows(AccessLevel.READ))
        .isPresent();
  }

  /** Returns the arguments of an approval's last edit, without checking the caller's rights. */
  public Optional<JsonNode> findArguments(String approval) {
    return findLast(
            ApprovalIds.runOf(call.tenant(), approval),
            it ->
                it.type().equals("approval.decided")
                    && it.data().path("approvalId").asText().equals(approval)
                    && it.data().hasNonNull("arguments"))
        .map(
            it -> await(modules.blobInliner().blobs().resolve(call.tenant(), it.path("arguments"))))
        .map(CredentialMasker::mask);
  }

  /** Returns the data of the last matching event in the run's history. */
  public Optional<JsonNode> findLast(RunId run, Predicate<Views.HistoryEvent> matches) {
    Optional<JsonNode> found = Optional.empty();
    long after = 0;
    boolean more = true;
    while (more) {
      Views.Events page = await(modules.views().history(run, after, HISTORY_PAGE));
      for (Views.HistoryEvent event : page.items()) {
        after = event.seq();
        found = matches.test(event) ? Optional.of(event.data()) : found;
      }
      more = page.more() && !page.items().isEmpty();
    }
    return found;
  }

  /** Returns a line for each edit. */
  public static String describe(List<Edit> edits) {
    return edits.stream()
        .map(
            it ->
                "An approver changed the arguments of a step of this request (approval %s)%s"
                    .formatted(it.approval(), it.arguments().map(to -> " to: " + to).orElse(".")))
        .collect(Collectors.joining("\n"));
  }

  /** A child that is missing or does not answer must not fail the request for its parent. */
  private Optional<RunView> find(RunId run) {
    return await(modules.runs().get(run).handle((view, _) -> Optional.ofNullable(view)));
  }
}
