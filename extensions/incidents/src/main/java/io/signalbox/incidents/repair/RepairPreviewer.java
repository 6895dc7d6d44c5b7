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
      @JsonUnwrapped Content content,
      Optional<RepairPlanner.Omission> leftOut,
      Optional<String> sameAs) {}

  /** The input is shown only for a run that no write identifies. */
  private record Content(List<Write> writes, Optional<JsonNode> input) {
    static final Content NONE = new Content(List.of(), Optional.empty());
  }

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
    Map<String, Content> contents = new HashMap<>();
    RepairPlanner.Plan plan =
        new RepairPlanner(worker.store(), worker.keys(), worker.repair())
            .plan(
                shown,
                dismissed,
                worker::preview,
                (run, input, unsent) -> contents.put(run.id(), disclose(run, input, unsent)),
                () -> NodeClock.now().isBefore(deadline));
    List<Item> items =
        plan.entries().stream()
            .map(it -> describe(it, contents.getOrDefault(it.run().id(), Content.NONE)))
            .toList();
    Preview preview = new Preview(true, runs.size(), others, plan.isCompared(), items);
    // A stored response would keep a copy of content that may be erased later.
    JsonNode stored = Json.tree(preview);
    stored
        .path("runs")
        .forEach(it -> ((ObjectNode) it).remove(List.of("writes", "input", "endUser")));
    return ApiResponse.ok(preview).withReplayBody(stored);
  }

  private Item describe(RepairPlanner.Entry entry, Content content) {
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
        content,
        entry.omission(),
        twin);
  }

  private Content disclose(RepairPlanner.Run run, JsonNode input, List<RunWork.Write> unsent) {
    List<Write> writes =
        unsent.stream()
            .limit(MAX_WRITES)
            .map(
                it ->
                    new Write(
                        it.call().task(),
                        it.call().target(),
                        disclose(run, it.run(), it.namespace(), it.arguments())))
            .toList();
    return new Content(
        writes,
        unsent.stream().anyMatch(RunWork.Write::hasValue) || input.isEmpty()
            ? Optional.empty()
            : disclose(run, run.id(), run.namespace(), input));
  }

  /** A large value is left to the run's history, because it would be loaded after the masking. */
  private Optional<JsonNode> disclose(
      RepairPlanner.Run run, String source, String namespace, JsonNode value) {
    Optional<JsonNode> shown =
        Optional.of(value)
            .filter(_ -> call.caller().rights().allowsIn(namespace, "run:read"))
            .filter(it -> BlobExternalizer.findReferences(it).isEmpty())
            .filter(it -> it.toString().length() <= MAX_ARGUMENTS_LENGTH)
            .map(it -> mask(new RunId(call.tenant(), source), it));
    shown.ifPresent(_ -> call.noteReading(run.owner(), "excerpts", call.endpoint().pattern()));
    return shown;
  }

  private JsonNode mask(RunId run, JsonNode arguments) {
    RunCredentialMask mask = Blocking.await(RunCredentialMask.load(worker.modules(), call, run));
    // The mask spares an outermost field such as "id", so the arguments must not be outermost.
    return CredentialMasker.mask(
        mask.apply(Json.object().set("arguments", arguments)).path("arguments"));
  }
}
