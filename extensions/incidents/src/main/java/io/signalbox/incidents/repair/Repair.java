package io.signalbox.incidents.repair;

import io.signalbox.protocol.LowerCaseEnum;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A request to retry the faulted runs of a problem.
 *
 * @param namespaces the namespaces of its runs, in which the caller must keep its permissions
 * @param resendsUnknown whether the caller has checked that writes in doubt had no effect
 */
record Repair(
    String id,
    String tenant,
    String problem,
    Caller caller,
    Set<String> namespaces,
    Optional<Version> version,
    boolean resendsUnknown) {
  /** The version to which each run migrates first. */
  record Version(WorkflowRef workflow, String digest) {}

  /** The progress of one run. A waiting run is no longer followed, and its result is open. */
  enum State implements LowerCaseEnum {
    PENDING,
    RUNNING,
    REPAIRED,
    WAITING,
    FAILED,
    SKIPPED
  }

  /** One fault of a run. The task is only its name, because a new version can move it. */
  record Fault(Instant at, String error, String task) {
    static Fault of(RunView run) {
      WorkflowError error = run.error().orElseThrow();
      String task = error.instance().replaceFirst(".*/", "/");
      return new Fault(
          run.endedAt().orElseThrow(), error.status() + " " + error.errorCode().id(), task);
    }
  }

  /** Returns whether these rights allow a repair in the namespace. */
  static boolean isAllowed(Permissions rights, String namespace, boolean migrates) {
    return Stream.of("run:read", "run:retry").allMatch(it -> rights.allowsIn(namespace, it))
        && (!migrates || rights.allowsIn(namespace, "run:migrate"));
  }

  AuditNote note(String actor, String action) {
    return AuditNote.done(tenant, actor, action, "problem:" + problem)
        .with("repair", id)
        .with("workflowVersion", version.map(it -> it.workflow().version()).orElse("unchanged"))
        .with("resendUnknown", String.valueOf(resendsUnknown));
  }
}
