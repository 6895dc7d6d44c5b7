package io.signalbox.incidents.repair;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.runs.RunCredentialMask;
import io.signalbox.incidents.diagnosis.RetryPreview;
import io.signalbox.incidents.diagnosis.RunWork;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.blob.BlobExternalizer;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.text.credential.CredentialMasker;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Answers a dry run with the list of runs, and with the content that its caller may read. */
record RepairPreviewer(ApiCall call, RepairWorker worker) {
  private static final int MAX_RUNS = 1_000;
  private static final Duration MAX_TIME = Duration.ofSeconds(10);
  private static final int MAX_WRITES = 5;
  private static final int MAX_ARGUMENTS_LENGTH = 2_000;

  private record Preview(
      boolean dryRun, int total, long excluded, boolean compared, List<Item> runs) {}

  private record Item(
      @JsonUnwrapped RetryPreview preview,
      Instant startedAt,
      Optional<String> endUser,
      List<Write> writes,
      Optional<RepairPlanner.Omission> leftOut,
      Optional<String> sameAs) {}

  private record Write(String task, String target, Optional<JsonNode> arguments) {}

  /**
   * Describes the runs, and changes nothing.
   *
   * @param others the number of the problem's runs that no repair covers
   */
  ApiResponse preview(List<String> runs, Set<String> dismissed, long others) {
    Instant deadline = NodeClock.now().plus(MAX_TIME);
    List<String> shown =
        runs.stream().sorted(Comparator.comparing(dismissed::contains)).limit(MAX_RUNS).toList();
    Map<String, List<Write>> writes = new HashMap<>();
    RepairPlanner.Plan plan =
        new RepairPlanner(worker.store(), worker.keys(), worker.repair())
            .plan(
                shown,
                dismissed,
                worker::preview,
                (run, unsent) ->
                    writes.put(
                        run.id(),
                        unsent.stream().limit(MAX_WRITES).map(it -> disclose(run, it)).toList()),
                () -> NodeClock.now().isBefore(deadline));
    List<Item> items =
        plan.entries().stream()
            .map(it -> describe(it, writes.getOrDefault(it.run().id(), List.of())))
            .toList();
    Preview preview = new Preview(true, runs.size(), others, plan.isCompared(), items);
    // A stored response would keep a copy of content that may be erased later.
    JsonNode stored = Json.tree(preview);
    stored.path("runs").forEach(it -> ((ObjectNode) it).remove(List.of("writes", "endUser")));
    return ApiResponse.ok(preview).withReplayBody(stored);
  }

  private Item describe(RepairPlanner.Entry entry, List<Write> writes) {
    RetryPreview preview = entry.preview();
    if (entry.omission().isPresent()) {
      Optional<String> reason = entry.omission().map(RepairPlanner.Omission::reason);
      preview =
          new RetryPreview(
              preview.run(),
              RetryPreview.Action.SKIP,
              preview.from(),
              reason,
              preview.sends(),
              preview.keptWrites(),
              List.of());
    }
    Optional<String> twin =
        entry
            .twin()
            .filter(it -> call.visibility().accessTo(it.owner()).allows(AccessLevel.READ))
            .map(RepairPlanner.Run::id);
    return new Item(
        preview,
        entry.run().startedAt(),
        entry.run().owner().endUser(),
        writes,
        entry.omission(),
        twin);
  }

  /** A large value is left to the run's history, because it would be loaded after the masking. */
  private Write disclose(RepairPlanner.Run run, RunWork.Write write) {
    Optional<JsonNode> arguments =
        Optional.of(write.arguments())
            .filter(_ -> call.caller().rights().allowsIn(write.namespace(), "run:read"))
            .filter(it -> BlobExternalizer.findReferences(it).isEmpty())
            .filter(it -> it.toString().length() <= MAX_ARGUMENTS_LENGTH)
            .map(it -> mask(new RunId(call.tenant(), write.run()), it));
    arguments.ifPresent(_ -> call.noteReading(run.owner(), "excerpts", call.endpoint().pattern()));
    return new Write(write.call().task(), write.call().target(), arguments);
  }

  private JsonNode mask(RunId run, JsonNode arguments) {
    RunCredentialMask mask = Blocking.await(RunCredentialMask.load(worker.modules(), call, run));
    // The mask spares an outermost field such as "id", so the arguments must not be outermost.
    return CredentialMasker.mask(
        mask.apply(Json.object().set("arguments", arguments)).path("arguments"));
  }
}
