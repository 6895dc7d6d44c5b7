package io.signalbox.runtime.event.schedule;

import io.signalbox.engine.definition.TimeSchedule;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.run.StartRun;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * One time at which one workflow is due.
 *
 * @param isRepeated whether an earlier attempt has not started the run
 */
record ScheduleFiring(
    String tenant,
    WorkflowRef workflow,
    String digest,
    TimeSchedule timetable,
    Instant due,
    List<CausingPerson> causedBy,
    boolean isRepeated) {

  /**
   * Derives the run id from the definition and the time, so that repeated firings on any node start
   * the same run.
   */
  RunId run() {
    String name = digest + "\n" + due;
    return new RunId(tenant, "at-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  StartRun startCommand() {
    var labels = Map.of("schedule", timetable.kind(), "due", due.toString());
    String starter = "schedule:" + workflow.namespace() + "/" + workflow.name();
    return new StartRun(workflow, digest, Json.object(), labels, starter, false)
        .withCausedBy(causedBy);
  }
}
