package io.signalbox.bench.simulation;

import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that no write of an agent is sent, or still in flight, after a later write of the same
 * model reply was sent, and that only an approved write follows a rejected one. The ids that a
 * session gives to calls sort in the model's order.
 */
final class WriteOrderRule {
  private final EventQueue queue;
  private final Map<Long, RunEvent.ToolRequested> requests = new HashMap<>();
  private final List<RunEvent.ToolRequested> sent = new ArrayList<>();
  private final Set<Long> inFlight = new HashSet<>();
  private final List<RunEvent.ToolRequested> rejected = new ArrayList<>();
  private final Set<Long> approved = new HashSet<>();
  private final List<Violation> found = new ArrayList<>();

  private WriteOrderRule(EventQueue queue) {
    this.queue = queue;
  }

  static List<Violation> check(SimulatedCluster cluster) {
    List<Violation> all = new ArrayList<>();
    for (var run : cluster.runs()) {
      var rule = new WriteOrderRule(cluster.queue);
      run.batches().forEach(it -> it.facts().forEach(rule::read));
      all.addAll(rule.found);
    }
    return all;
  }

  private void read(RunEvent event) {
    if (event instanceof RunEvent.ToolRequested it
        && !it.session().equals(JobEventApplier.NO_SESSION)) {
      requests.put(it.id(), it);
    } else if (event instanceof RunEvent.CallDispatched it) {
      onDispatch(it);
    } else if (event instanceof RunEvent.ApprovalDecided it && requests.containsKey(it.id())) {
      onVote(it, requests.get(it.id()));
    } else if (event instanceof RunEvent.RunForked) {
      rejected.clear();
      sent.clear(); // A fork asks its agents again, so the next writes belong to other replies.
    } else if (event instanceof RunEvent.CallSettled it) {
      inFlight.remove(it.id());
      countRefusal(it);
    } else if (event instanceof RunEvent.CallGuarded it) {
      inFlight.remove(it.id());
    } else if (event instanceof RunEvent.CallHeld it
        && HoldReason.of(it) == HoldReason.Delay.ORDER) {
      queue.count("write queued by " + it.rule());
    }
  }

  /** A call that was sent before its rejection may have been rejected only for its result. */
  private void onVote(RunEvent.ApprovalDecided vote, RunEvent.ToolRequested call) {
    if (vote.vote().decision().equals("approve")) {
      approved.add(call.id());
    } else if (!sent.contains(call)) {
      rejected.add(call);
    }
  }

  private boolean followsRejection(RunEvent.ToolRequested call) {
    String reply = call.callId().replaceFirst("t\\d+$", "t");
    return rejected.stream()
        .filter(it -> it.parent() == call.parent() && it.callId().startsWith(reply))
        .anyMatch(it -> it.callId().compareTo(call.callId()) < 0);
  }

  private void countRefusal(RunEvent.CallSettled settled) {
    if (settled.outcome() instanceof Outcome.Failed failed
        && failed
            .error()
            .flatMap(WorkflowError::rule)
            .equals(Optional.of("earlier-write-rejected"))) {
      queue.count("write returned after a rejection");
    }
  }

  private void onDispatch(RunEvent.CallDispatched dispatch) {
    RunEvent.ToolRequested call = requests.get(dispatch.id());
    // Another key means that a retried task settles the call of an earlier reply.
    if (call == null
        || dispatch.risk().filter(it -> it != ToolRisk.READ).isEmpty()
        || !dispatch.key().endsWith("-" + call.id())) {
      return;
    }
    if (dispatch.attempt() == 1 && !approved.contains(call.id()) && followsRejection(call)) {
      String story = "The write %s followed a rejected one of its reply.".formatted(dispatch.key());
      found.add(
          new Violation(Violation.Rule.NOTHING_WITHOUT_PERMISSION, "write-after-rejection", story));
    }
    for (RunEvent.ToolRequested other : sent) {
      int order = other.callId().compareTo(call.callId());
      if (other.parent() == call.parent()
          && (order > 0 || (order < 0 && inFlight.contains(other.id())))) {
        String story =
            "The write %s (%s) was sent %s %s."
                .formatted(
                    call.callId(), dispatch.key(), order > 0 ? "after" : "during", other.callId());
        found.add(new Violation(Violation.Rule.NOTHING_LOST, "write-out-of-order", story));
      }
    }
    sent.add(call);
    inFlight.add(call.id());
  }
}
