package io.signalbox.bench.simulation;

import io.signalbox.agents.session.SimulatedSession;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand.Handling;
import io.signalbox.protocol.run.RunCommand.Verb;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Gives the inputs that no history asks for, because they come from an operator or from the node
 * itself. None of them may break the promise.
 */
record SimulatedOperator(SimulatedCluster cluster) {
  Principal principal() {
    return cluster.catalog.authenticate(SimulatedGateway.ADMINISTRATOR, Set.of(Role.ADMIN));
  }

  /**
   * Returns a person whom the approval asks, and who has no other role. A colleague stands in for
   * an editor whom the safe defaults bar, but for no other barred person.
   */
  Principal approverOf(ApprovalView approval) {
    Principal person =
        PermissionTheme.Reviewer.of(approval)
            .map(it -> it.principal(cluster))
            .orElseGet(this::principal);
    while (cluster.catalog.hasSafeDefaults
        && cluster.editors.contains(person.id())
        && approval.termsOrDefault().neverBy().contains(person.id())) {
      cluster.queue.count("editor replaced by a colleague");
      person = cluster.catalog.authenticate(person.id() + "-colleague", person.roles());
    }
    return person;
  }

  /** May disturb a run or a session within the next moments. */
  void interfere() {
    cluster.queue.within(
        600,
        () -> {
          List<SimulatedRun> open =
              cluster.runs().stream().filter(it -> !RunViews.status(it.state()).ended()).toList();
          if (!open.isEmpty()) {
            disturb(open.get(cluster.queue.nextInt(open.size())));
          }
          List<SimulatedSession> sessions = cluster.sessions();
          if (!sessions.isEmpty()) {
            disturb(sessions.get(cluster.queue.nextInt(sessions.size())));
          }
        });
  }

  private void disturb(SimulatedRun run) {
    EventQueue queue = cluster.queue;
    if (queue.injects(SimulatedFault.RUN_SUSPENDED, run)) {
      run.ask(control(Verb.SUSPEND), _ -> {});
      queue.within(5_000, () -> run.ask(control(Verb.RESUME), _ -> {}));
    } else if (queue.injects(SimulatedFault.SUSPENDED_AFTER_FAILOVER, run)) {
      run.ask(
          new RunInput.RowsLost("The database failed over.", run.state().nextSeq() + 7), _ -> {});
      queue.within(5_000, () -> run.ask(control(Verb.RESUME), _ -> {}));
    } else if (queue.injects(SimulatedFault.MEMORY_EXCEEDED, run)) {
      cluster.markDisturbed(run);
      run.ask(new RunInput.MemoryExceeded(2, RunInput.MemoryExceeded.Bound.NODE, 1), _ -> {});
    }
    cluster.openApprovals().stream()
        .filter(it -> it.run().id.equals(run.id))
        .map(SimulatedCluster.OpenApproval::approval)
        .filter(_ -> queue.injects(SimulatedFault.APPROVAL_CLAIMED, run))
        .forEach(
            it ->
                run.ask(
                    new RunInput.Handled(
                        it.id(),
                        Handling.CLAIM,
                        approverOf(it),
                        Optional.empty(),
                        Optional.empty()),
                    _ -> {}));
  }

  private void disturb(SimulatedSession session) {
    if (cluster.queue.injects(SimulatedFault.MAILBOX_PAUSED, session)) {
      steer(session, Mailbox.Act.PAUSE);
      cluster.queue.within(5_000, () -> steer(session, Mailbox.Act.RESUME));
    }
  }

  /** Resumes whatever is still suspended or paused, because its resumption was lost. */
  void releaseAll() {
    cluster.queue.after(
        Duration.ofSeconds(1),
        () -> {
          cluster.runs().stream()
              .filter(it -> it.state().phase() instanceof RunPhase.Suspended)
              .forEach(it -> it.ask(control(Verb.RESUME), _ -> {}));
          cluster.sessions().stream()
              .filter(SimulatedSession::isPaused)
              .forEach(it -> steer(it, Mailbox.Act.RESUME));
        });
  }

  private static RunInput control(Verb verb) {
    return SimulatedGateway.control(verb, SimulatedGateway.ADMINISTRATOR);
  }

  private static void steer(SimulatedSession session, Mailbox.Act act) {
    session.steer(
        new SessionEvent.Steered("", act, SimulatedGateway.ADMINISTRATOR, Optional.empty()),
        _ -> {});
  }
}
