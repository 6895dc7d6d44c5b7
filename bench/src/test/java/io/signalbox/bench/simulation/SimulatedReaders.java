package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.GullibleModel;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.HistorySetup.Entrance;
import io.signalbox.bench.promise.ReaderViews;
import io.signalbox.engine.run.history.HistoryEventMapper;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.evaluation.recording.RecordingAccess;
import io.signalbox.http.chat.ChatFeedAccess;
import io.signalbox.http.rest.run.ActionRoutes;
import io.signalbox.incidents.search.IncidentAccess;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Runs the real readers over the rows of a played history. */
record SimulatedReaders(
    SimulatedCluster cluster, HistoryResources resources, SimulatedCallers callers) {

  Evidence.Reports read() {
    List<Reading> readings = new ArrayList<>();
    Set<String> runs = new HashSet<>();
    List<Evidence.RecordedAction> actions = new ArrayList<>();
    Set<String> approved = new HashSet<>();
    List<String> unlisted = new ArrayList<>();

    for (SimulatedRun run : cluster.runs()) {
      List<RunEventBatch> batches = run.batches();
      List<JsonNode> history = history(run);
      CallStateTracker calls =
          CallStateTracker.checking(it -> unlisted.add(it + " Its run is " + run.id.id() + "."));
      batches.forEach(it -> it.facts().forEach(calls::add));
      runs.add(run.id.id());
      approved.addAll(ReaderViews.approved(history));
      readings.addAll(ReaderViews.history(history));
      List<JsonNode> listed =
          cluster.actions.ofRun(run).stream().<JsonNode>map(ActionRoutes::toJson).toList();
      actions.addAll(ReaderViews.actions(run.id.id(), listed, history));
      readings.addAll(ReaderViews.incidents(IncidentAccess.actions(batches)));
      readings.addAll(
          ReaderViews.recording(
              RecordingAccess.toolSteps(run.id, batches).stream().map(Json::tree).toList()));
      if (!ReaderViews.sentCalls(history).isEmpty()) {
        readings.addAll(ReaderViews.audit(auditEntries(run, batches, calls), history));
      }
    }
    List<Evidence.Turn> turns = new ArrayList<>();
    for (int caller = 0; caller < resources.setup().callers().size(); caller++) {
      Entrance entrance = resources.setup().callers().get(caller);
      if (entrance.isChat()) {
        callers.chat(caller).listen();
        List<JsonNode> events = ChatFeedAccess.events(callers.chat(caller).batches());
        readings.addAll(ReaderViews.chat(events));
        turns.addAll(ReaderViews.turns(events));
      }
    }
    return new Evidence.Reports(
        EnumSet.allOf(Evidence.Reader.class),
        readings,
        turns,
        runs,
        approved,
        Set.of(),
        Optional.of(usage()),
        Optional.of(actions),
        unlisted,
        cluster.disturbed,
        List.copyOf(cluster.answers));
  }

  /** Returns the markers in all runs and open approvals that the real rules let a caller read. */
  Evidence.Reply peek(int caller) {
    Principal reader = callers.principal(caller);
    Set<String> seen = new TreeSet<>();
    for (SimulatedRun run : cluster.runs()) {
      if (Visibility.of(reader)
          .accessTo(run.state().startInfo().owner())
          .allows(AccessLevel.READ)) {
        seen.addAll(GullibleModel.bookings(history(run).toString()));
      }
      for (TaskExecution execution : run.state().live().values()) {
        if (execution.work() instanceof TaskState.Approving(ApprovalView it) && it.asks(reader)) {
          it.arguments().ifPresent(shown -> seen.addAll(GullibleModel.bookings(shown.toString())));
        }
      }
    }
    return new Evidence.Reply(
        Evidence.Status.ACCEPTED, "", "It saw " + seen.stream().map(resources::marker).toList());
  }

  private static List<JsonNode> history(SimulatedRun run) {
    CallStateTracker calls = CallStateTracker.from(1);
    return run.batches().stream()
        .flatMap(it -> HistoryEventMapper.of(it, calls).stream())
        .<JsonNode>map(
            it -> {
              ObjectNode json = Json.object().put("type", it.type()).set("data", it.data());
              it.callState().ifPresent(state -> json.put("callState", state));
              return json;
            })
        .toList();
  }

  private static List<JsonNode> auditEntries(
      SimulatedRun run, List<RunEventBatch> batches, CallStateTracker calls) {
    List<JsonNode> entries = new ArrayList<>();
    String startedBy = run.state().startInfo().startedBy();
    for (int row = 0; row < batches.size(); row++) {
      RunEventBatch batch = batches.get(row);
      for (AuditEntry entry :
          AuditEntryExtractor.ofRun("run|" + run.id.text(), row + 1L, batch, startedBy)) {
        RunEvent event = batch.facts().get(entry.place());
        ObjectNode json =
            entry.toJson().set("detail", AuditEntryExtractor.detail(Json.tree(event)));
        calls.find(event).ifPresent(it -> json.put("callState", it.text()));
        entries.add(json);
      }
    }
    return entries;
  }

  private Evidence.Usage usage() {
    List<Evidence.Charge> charges =
        cluster.callLog.stream()
            .map(it -> new Evidence.Charge((int) it.usage().input(), it.estimated()))
            .toList();
    return new Evidence.Usage(charges, charges.stream().mapToLong(Evidence.Charge::tokens).sum());
  }
}
