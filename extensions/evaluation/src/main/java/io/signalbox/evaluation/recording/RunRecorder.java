package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.blob.MissingBlobException;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.job.JobRequestFacts;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.recording.RecordedStep.Branch;
import io.signalbox.protocol.recording.RecordedToolNames;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.RecordedWait.End;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ReplayMatch;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.run.journal.RunJournalReader;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Assembles one recording from the calls of runs, their child runs and their agents. It blocks. */
final class RunRecorder {
  private final ActivityStores stores;
  private final AgentTurnReader turns;
  private final Set<String> gatewayTools;
  private final Map<RunId, JournalledCallCollector> runs = new LinkedHashMap<>();
  private final List<JournalledCall> calls = new ArrayList<>();
  private final Map<JournalledCall, Map<String, JournalledCall>> localCalls =
      new IdentityHashMap<>();
  private final RecordingBuilder builder = new RecordingBuilder();
  private final Set<String> threads = new LinkedHashSet<>();

  /** The index of each model step, by the identities under which tool calls refer to it. */
  private final Map<Object, Integer> replies = new HashMap<>();

  /** The index of each tool step, by the subject of its waits. */
  private final Map<String, Integer> steps = new HashMap<>();

  private final Map<JournalledCall, List<Branch>> branches = new IdentityHashMap<>();

  /** The number of each fork, by its run and its task execution. */
  private final Map<List<Object>, Integer> forks = new HashMap<>();

  private record Pending(Instant at, Runnable addition) {}

  RunRecorder(ActivityStores stores, AgentTurnReader turns, Set<String> gatewayTools) {
    this.stores = stores;
    this.turns = turns;
    this.gatewayTools = new HashSet<>(gatewayTools);
  }

  /** Reads a run's journal. The run need not exist. */
  JournalledCallCollector read(RunId run) {
    JournalledCallCollector known = runs.get(run);
    if (known != null) {
      return known;
    }
    List<RunEventBatch> batches = new ArrayList<>();
    Blocking.await(
        new RunJournalReader(stores.database(), stores.keys()).read(run, 1, batches::add));
    JournalledCallCollector collector = new JournalledCallCollector(run);
    try {
      for (var it : batches) {
        collector.add(
            it.claims().isEmpty() ? it : Blocking.await(stores.blobs().resolve(run.tenant(), it)));
      }
    } catch (MissingBlobException _) {
      throw erased(run);
    }
    if (collector.isErased()) {
      throw erased(run);
    }
    runs.put(run, collector);
    return collector;
  }

  private static RefusalException erased(RunId run) {
    return RefusalException.conflict("The content of run " + run.id() + " was erased.")
        .withCode(ErrorCode.CONTENT_ERASED);
  }

  /** Includes the calls of a task execution. A job's child runs count as single tool calls. */
  void include(RunId run, long root) {
    include(run, root, List.of());
  }

  private void include(RunId run, long root, List<Branch> outer) {
    for (JournalledCall call : read(run).callsBelow(root)) {
      calls.add(call);
      List<Branch> own = new ArrayList<>(outer);
      read(run)
          .branchesOf(call.id())
          .forEach((fork, id) -> own.add(new Branch(numberOf(run, fork), id)));
      branches.put(call, own);
      localCalls.put(call, read(run).localCallsOf(call.id()));
      if (calls.size() > 2 * Recording.MAX_STEPS) {
        throw RecordingBuilder.unavailable("The work has too many calls to be recorded.");
      }
      call.child()
          .filter(it -> !runs.containsKey(it))
          .ifPresent(it -> include(it, RunState.ROOT, own));
    }
  }

  private int numberOf(RunId run, long fork) {
    return forks.computeIfAbsent(List.of(run, fork), _ -> forks.size());
  }

  Recording build(String kind, String id, JsonNode input, Optional<JsonNode> output) {
    List<Pending> pending = new ArrayList<>();
    Predicate<String> isLocal = localNames();
    var reads = tools().stream().filter(it -> it.risk() == ToolRisk.READ);
    Set<String> readingTools = reads.map(Recording.Tool::name).collect(Collectors.toSet());
    for (JournalledCall call : calls) {
      switch (call.kind()) {
        case MODEL -> pending.add(new Pending(call.startedAt(), () -> addModelCall(call, isLocal)));
        case TOOL, HTTP, OPENAPI, A2A, PROCESS, APPROVAL -> {
          if (!Set.of(InternalTools.SAY, InternalTools.READ).contains(call.target())) {
            pending.add(new Pending(call.startedAt(), () -> addToolCall(call, readingTools)));
          }
        }
        case AGENT, WORKFLOW, JOB -> {}
      }
    }
    Map<String, String> delivered = deliveredReplies();
    for (var session : messagesBySession().entrySet()) {
      for (var reply : turns.read(session.getKey(), session.getValue(), delivered)) {
        pending.add(new Pending(reply.startedAt(), () -> addAgentReply(reply)));
      }
    }
    pending.sort(Comparator.comparing(Pending::at));
    pending.forEach(it -> it.addition.run());
    var started = runs.values().stream().filter(it -> it.start().isPresent());
    List<String> sources = started.map(it -> it.run().id()).toList();
    return builder.build(
        new Recording.Source(kind, id, sources, List.copyOf(threads)), input, tools(), output);
  }

  /**
   * Builds the recording of messages to one session, with their waits. After a wait, the last reply
   * can be the one to an earlier message, and it is then the result.
   */
  Recording buildMessages(
      String kind, String id, ObjectNode input, Optional<JsonNode> output, SessionId session) {
    var journal = new JournalledWaitCollector(messagesBySession().getOrDefault(session, Set.of()));
    turns.forEachEvent(session, (event, _) -> journal.add(event));
    if (journal.toWaits(Map.of()).isEmpty()) {
      return build(kind, id, input, output);
    }
    var lastAnswered =
        calls.stream().filter(it -> journal.answeredLast().equals(Optional.of(it.key())));
    Optional<JsonNode> lastReply = lastAnswered.flatMap(it -> it.result().stream()).findFirst();
    Recording recording = build(kind, id, input, lastReply);
    return recording.withInput(input.set(RecordedWait.FIELD, Json.tree(journal.toWaits(steps))));
  }

  private void addToolCall(JournalledCall call, Set<String> readingTools) {
    var step = call.toStep(askedBy(call), builder.offsetMs(call.startedAt()), readingTools);
    List<Branch> own = branches.getOrDefault(call, List.of());
    int index = builder.add(step.withBranches(own), call.startedAt());
    steps.put(SessionWait.subjectOf(call.run(), call.id()), index);
  }

  /** Returns the keys of the included messages to agents. */
  Map<SessionId, Set<String>> messagesBySession() {
    Map<SessionId, Set<String>> messages = new LinkedHashMap<>();
    calls.stream()
        .filter(it -> it.kind() == CallKind.AGENT)
        .forEach(it -> messages.computeIfAbsent(it.session(), _ -> new HashSet<>()).add(it.key()));
    return messages;
  }

  /** Returns the replies that the runs have accepted, by the keys of their messages. */
  private Map<String, String> deliveredReplies() {
    Map<String, String> delivered = new HashMap<>();
    for (JournalledCall call : calls) {
      call.result().ifPresent(it -> delivered.put(call.key(), it.path("message").asText()));
    }
    return delivered;
  }

  private List<Recording.Tool> tools() {
    Map<String, Recording.Tool> tools = new TreeMap<>();
    for (var it : runs.values().stream().flatMap(run -> run.tools().stream()).toList()) {
      if (!it.kind().equals(ReplayMode.TOOL_KIND) && !InternalTools.isInternal(it)) {
        boolean isRaw = it.kind().equals("mcp");
        tools.put(
            it.name(),
            new Recording.Tool(it.name(), it.description(), it.parameters(), it.risk(), isRaw));
      }
    }
    return List.copyOf(tools.values());
  }

  private Optional<Integer> askedBy(JournalledCall call) {
    Optional<Object> bySlot = call.slot().<Object>map(it -> List.of(call.run(), it.reply()));
    return bySlot.or(() -> call.askedAs()).map(replies::get);
  }

  private void addAgentReply(AgentTurnReader.AgentReply reply) {
    int index = builder.addModelCall(reply.call(), reply.startedAt(), reply.latencyMs());
    reply.asked().forEach(it -> replies.put(it, index));
  }

  /**
   * Returns the test whether a name in a reply is that of a local tool. A name belongs to the
   * gateway if a call came from it, or if it fits a gateway tool that is known by no other name.
   */
  private Predicate<String> localNames() {
    Set<String> linked = new HashSet<>();
    calls.stream()
        .filter(it -> it.kind() == CallKind.TOOL)
        .forEach(it -> gatewayTools.add(it.target()));
    for (JournalledCall call : calls) {
      Optional<String> written = call.slot().flatMap(it -> writtenName(call.run(), it));
      if (written.isPresent()) {
        linked.add(written.get());
        gatewayTools.remove(call.target());
      }
    }
    return name ->
        !linked.contains(name)
            && !RecordedToolNames.isTruncated(name)
            && gatewayTools.stream().noneMatch(it -> RecordedToolNames.refersTo(name, it));
  }

  private Optional<String> writtenName(RunId run, JobRequestFacts.Slot slot) {
    var reply = read(run).find(slot.reply()).flatMap(JournalledCall::result);
    return reply
        .map(it -> it.at(ChatFormat.MESSAGE_POINTER).path("tool_calls").path(slot.index()))
        .map(it -> it.at("/function/name").asText());
  }

  private void addModelCall(JournalledCall call, Predicate<String> isLocal) {
    if (call.outcome().isEmpty()) {
      return;
    }
    JsonNode argument = call.arguments().path("request");
    Optional<ModelCallReference> reference = ModelCallReference.find(argument);
    var impliedApi = ChatFormat.isEmbeddingRequest(argument) ? ModelApi.EMBEDDINGS : ModelApi.CHAT;
    ModelApi api = reference.map(ModelCallReference::api).orElse(impliedApi);
    Optional<ObjectNode> request =
        reference.isPresent()
            ? stores
                .callLog()
                .loadRequestOf(call.run(), reference.get().stored())
                .map(it -> it.body().tree())
            : Optional.of(argument instanceof ObjectNode it ? it : Json.object());
    reference.ifPresent(it -> threads.add(it.stored().thread()));
    if (!(call.outcome().get() instanceof Outcome.Succeeded answered)) {
      boolean isMissing =
          call.outcome().get() instanceof Outcome.Failed it
              && it.errorCode() == ErrorCode.NOT_RECORDED;
      Optional<ReplayMatch> match = Optional.of(ReplayMatch.MISSING).filter(_ -> isMissing);
      Outcome failure = call.outcome().get();
      request
          .map(
              it ->
                  new RecordingBuilder.ModelCall(
                      api, call.target(), Optional.empty(), it, failure, Usage.NONE, match))
          .ifPresent(it -> builder.addModelCall(it, call.startedAt(), call.latencyMs()));
      return;
    }
    Optional<CallLog.PastResponse> stored =
        ModelCallReference.StoredResponse.find(answered.result())
            .flatMap(it -> stores.callLog().loadResponseOf(call.run(), it));
    if (request.isEmpty() || (reference.isPresent() && stored.isEmpty())) {
      throw RecordingBuilder.unavailable(
          "The content of a model call in run %s is not stored. It was erased, or only metadata is kept for it."
              .formatted(call.run().id()));
    }
    String model = stored.map(it -> it.call().model()).orElse(call.target());
    JsonNode responseBody = stored.map(CallLog.PastResponse::body).orElse(answered.result());
    var outcome = new Outcome.Succeeded(responseBody, Usage.NONE);
    var match = RecordingBuilder.matchIn(answered.result().path("signalbox"));
    var exchange =
        new RecordingBuilder.ModelCall(
            api, model, Optional.empty(), request.get(), outcome, answered.usage(), match);
    int index = builder.addModelCall(exchange, call.startedAt(), call.latencyMs());
    replies.put(List.of(call.run(), call.id()), index);
    if (reference.isPresent()) {
      builder.addLocalCalls(
          index, call.endedAt(), isLocal, localCalls.getOrDefault(call, Map.of()));
    }
  }

  /** Collects the waits that concern some of a session's messages. It has no side effects. */
  private static final class JournalledWaitCollector {

    private final Set<String> keys;
    private final Set<String> begun = new HashSet<>();
    private final SequencedMap<String, Held> calls = new LinkedHashMap<>();
    private Optional<String> answeredLast = Optional.empty();

    /** A held call, which may wait for one thing after another. */
    private static final class Held {
      final int from;
      SessionWait wait;
      int until;
      End end = End.OPEN;
      boolean isOvertaken;

      Held(SessionWait wait, int from) {
        this.wait = wait;
        this.from = from;
      }
    }

    /** Creates a collector for the recorded messages with these keys. */
    JournalledWaitCollector(Set<String> keys) {
      this.keys = keys;
    }

    void add(SessionEvent event) {
      switch (event) {
        case SessionEvent.ModelAsked it -> onModelAsked(it.key());
        case SessionEvent.WaitStarted(SessionWait wait, long _) -> {
          Held held = calls.computeIfAbsent(wait.subject(), _ -> new Held(wait, begun.size()));
          held.wait = held.isOvertaken ? held.wait : wait;
          held.end = End.OPEN;
        }
        case SessionEvent.WaitEnded it -> onEnded(it);
        case SessionEvent.Replied it when keys.contains(it.key()) && !endedSilently(it) ->
            answeredLast = Optional.of(it.key());
        default -> {} // Other events say nothing about waits.
      }
    }

    /** A turn whose calls the model has withdrawn ends without a reply of its own. */
    private static boolean endedSilently(SessionEvent.Replied event) {
      return event.outcome() instanceof Outcome.Succeeded it
          && it.result().path("withdrawn").asBoolean();
    }

    private void onModelAsked(String key) {
      if (keys.contains(key)) {
        begun.add(key);
      }
      calls.values().stream()
          .filter(it -> it.end == End.OPEN && !it.wait.key().equals(key))
          .filter(it -> keys.contains(key) || keys.contains(it.wait.key()))
          .forEach(it -> it.isOvertaken = true);
    }

    private void onEnded(SessionEvent.WaitEnded event) {
      Held held = calls.get(SessionWait.subjectOf(event.waitId()));
      if (held != null) {
        held.until = begun.size();
        held.end =
            event.byAgent()
                ? End.WITHDRAWN_BY_MODEL
                : event.withdrawn() ? End.WITHDRAWN : End.DECIDED;
        calls.putLast(held.wait.subject(), held);
      }
    }

    /**
     * Returns the waits for a recording.
     *
     * @param steps the index of each recorded call, by the subject of its waits
     */
    List<RecordedWait> toWaits(Map<String, Integer> steps) {
      return calls.values().stream()
          .filter(it -> it.isOvertaken || (it.end == End.OPEN && keys.contains(it.wait.key())))
          .map(
              it ->
                  new RecordedWait(
                      it.wait.subject(),
                      it.wait.tool(),
                      Json.tree(it.wait.kind()).asText(),
                      Optional.ofNullable(steps.get(it.wait.subject()))
                          .filter(_ -> !it.wait.sent()),
                      it.from,
                      it.end == End.OPEN ? begun.size() : it.until,
                      it.end))
          .toList();
    }

    /** Returns the key of the message that was answered last. */
    Optional<String> answeredLast() {
      return answeredLast;
    }
  }
}
