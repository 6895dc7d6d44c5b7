package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.SessionRecording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.modelcall.store.ThreadCallReader;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads recordings from the journal and the threads, never from views that may lag behind. It
 * checks no permissions. Methods block, and refuse content that was erased or never stored.
 */
public record RecordingReader(ActivityStores stores, SessionJournalReader journals) {
  private AgentTurnReader turns() {
    return new AgentTurnReader(journals, stores.blobs());
  }

  /**
   * Reads runs with their child runs and their agents' model calls, as one recording.
   *
   * @param gatewayTools names that are known to belong to the gateway's tools
   */
  public Recording readRuns(List<RunId> runs, Set<String> gatewayTools) {
    RunRecorder recorder = new RunRecorder(stores, turns(), gatewayTools);
    RunId first = runs.getFirst();
    RunEvent.RunStarted start = recorder.read(first).start().orElse(null);
    if (start == null) {
      throw RefusalException.notFound("There is no run " + first.id() + ".")
          .withCode(ErrorCode.RUN_NOT_FOUND);
    }
    runs.forEach(it -> recorder.include(it, RunState.ROOT));
    boolean isBuiltIn = start.workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE);
    String builtIn = isBuiltIn ? start.workflow().name() : "";
    ObjectNode input = Json.object();
    if (builtIn.equals(JobRequest.JOB)) {
      Optional.ofNullable(start.input().get("task")).ifPresent(it -> input.set("task", it));
      return recorder.build(
          "job", start.labels().getOrDefault(JobRequest.JOB, first.id()), input, Optional.empty());
    }
    if (builtIn.equals("ask-agent")) {
      ArrayNode messages =
          input.put("agent", start.input().path("agent").asText()).putArray("messages");
      for (RunId run : runs) {
        Optional<RunEvent.RunStarted> started = recorder.read(run).start();
        started.ifPresent(it -> messages.add(SessionRecorder.message(it.input())));
      }
      Optional<SessionId> session = recorder.messagesBySession().keySet().stream().findFirst();
      if (session.isPresent()) {
        return recorder.buildMessages(
            "run", first.id(), input, recorder.read(runs.getLast()).output(), session.get());
      }
    } else {
      input
          .put("namespace", start.workflow().namespace())
          .put("name", start.workflow().name())
          .set("input", start.input());
      recorder.read(first).error().ifPresent(it -> RecordedFailure.markRun(input, it.errorCode()));
    }
    return recorder.build("run", first.id(), input, recorder.read(runs.getLast()).output());
  }

  /** Finds the sessions that already had a history when this run or a child run first used them. */
  public List<ReplayMode.History> findHistories(RunId run) {
    RunRecorder recorder = new RunRecorder(stores, turns(), Set.of());
    recorder.include(run, RunState.ROOT);
    return recorder.messagesBySession().entrySet().stream()
        .flatMap(it -> turns().findHistory(it.getKey(), it.getValue()).stream())
        .toList();
  }

  /**
   * Reads the messages of a session with all the work that they caused, and the history that came
   * before them. Messages that a rewind has discarded are left out.
   */
  public SessionRecording readSession(SessionId session) {
    return new SessionRecorder(stores, turns()).readSession(session);
  }

  /** Finds the session that a run uses, if the run is a direct message to an agent. */
  public Optional<SessionId> findSession(RunId run) {
    JournalledCallCollector journal = new RunRecorder(stores, turns(), Set.of()).read(run);
    return journal.start().stream()
        .filter(it -> it.workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE))
        .filter(it -> it.workflow().name().equals("ask-agent"))
        .flatMap(_ -> journal.callsBelow(RunState.ROOT).stream())
        .filter(it -> it.kind() == CallKind.AGENT)
        .findFirst()
        .map(JournalledCall::session);
  }

  /**
   * Reads the messages that a run sent to a session as {@link #readSession} does, if it sent any.
   */
  public Optional<SessionRecording> readMessages(RunId run, SessionId session) {
    return new SessionRecorder(stores, turns()).readMessages(run, session);
  }

  /** Reads the model calls of the thread with this id. All of its tool calls count as local. */
  public Recording readThread(String tenant, String thread) {
    RecordingBuilder builder = new RecordingBuilder();
    Set<String> runs = new LinkedHashSet<>();
    new ThreadCallReader(stores.database(), stores.keys())
        .read(
            tenant,
            thread,
            Recording.MAX_STEPS + 1,
            past -> {
              past.call().origin().run().ifPresent(runs::add);
              add(builder, past);
            });
    var source = new Recording.Source("thread", thread, List.copyOf(runs), List.of(thread));
    return builder.build(source, Json.object(), List.of(), Optional.empty());
  }

  private static void add(RecordingBuilder builder, ThreadStore.PastCall past) {
    ModelCallRecord call = past.call();
    if (past.request().isEmpty() || past.response().isEmpty()) {
      throw RecordingBuilder.unavailable(
          "The content of the call %s is not stored. It was erased, or only metadata is kept for it."
              .formatted(call.id()));
    }
    ModelCallRecord.Result result = call.result();
    var exchange =
        new RecordingBuilder.ModelCall(
            call.api(),
            call.model(),
            Optional.empty(),
            past.request().get().body().tree(),
            new Outcome.Succeeded(past.response().get(), Usage.NONE),
            new Usage(1, call.usage().input(), call.usage().output(), call.costMicros().orElse(0L)),
            Optional.empty());
    int index = builder.addModelCall(exchange, result.startedAt(), result.latency().toMillis());
    builder.addLocalCalls(index, result.startedAt().plus(result.latency()), _ -> true, Map.of());
  }
}
