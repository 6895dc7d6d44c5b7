package io.signalbox.evaluation.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.recording.RecordingLoader;
import io.signalbox.evaluation.suite.SuiteAccess;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.JobIds;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.RecordedWait;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.replay.ComparisonOptions;
import io.signalbox.replay.ComparisonOptions.Progress;
import io.signalbox.replay.RecordingComparator;
import io.signalbox.replay.ReplayComparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * Starts jobs and other runs as replays of a recording, and compares them with it. The recording is
 * stored before its run starts. Methods block.
 */
public record ReplayService(JobService jobs, RecordingLoader recordings) {
  private ReplayStore store() {
    return jobs.services().replays();
  }

  /** Opens a replay job. Opening the same replay again returns the same job until it has ended. */
  public RunView openJob(ApiCall call, String name, Recording recording, ReplayOptions options) {
    return openJob(call, name, recording, options, false);
  }

  private RunView openJob(
      ApiCall call, String name, Recording recording, ReplayOptions options, boolean confirmed) {
    String id = JobIds.of(call, name).id();
    Optional<String> task = Optional.ofNullable(recording.input().path("task").textValue());
    RunStarter.StartRequest request = JobService.startRequest(call, name, task);
    ReplayMode mode = prepare(call, List.of(id), recording, options, List.of(), List.of());
    RunView job = start(call, id, request, confirmed ? mode.asConfirmed() : mode);
    if (job.status().ended()) {
      throw JobService.ended();
    }
    return job;
  }

  /** Opens the job to which the gateway itself sends the recorded calls. */
  public void openJobForRecordedCalls(
      ApiCall call, String name, Recording recording, ReplayOptions options) {
    Optional<String> confirmation = Optional.of(RunEvent.CallHeld.CONFIRMATION_RULE);
    boolean couldConfirm =
        recording.input().has("messages")
            && recording.toolSteps().noneMatch(it -> it.refusedBy().equals(confirmation));
    var _ = openJob(call, name, recording, options, couldConfirm);
  }

  /**
   * Sends each recorded message to a new session of an agent, and waits for the replies. The
   * session begins with the recorded history, and a call waits across the same messages as it did.
   * It stops at the first message that fails and had not failed in the recording, or cancels it
   * when the time is up. Returns the replay's id.
   */
  public String runAgent(
      ApiCall call,
      String id,
      String agent,
      Recording recording,
      ReplayOptions options,
      List<AgentDefinition> drafts,
      Map<String, String> crewDrafts,
      Duration timeout) {
    List<JsonNode> messages = recording.input().path("messages").valueStream().toList();
    if (messages.isEmpty() || !messages.stream().allMatch(JsonNode::isObject)) {
      throw ProblemException.invalid("The recording has no message to an agent.");
    }
    IntStream positions = IntStream.range(0, messages.size());
    List<String> runs = positions.mapToObj(i -> i == 0 ? id : id + ".turn" + (i + 1)).toList();
    SessionId session = new SessionId(call.tenant(), agent, ReplayConversation.SESSION + "." + id);
    var conversation = new ReplayConversation(jobs, call, id, session, recording, timeout);
    boolean hasHistory = RecordedHistory.hasContent(recording.input());
    List<ReplayMode.History> histories =
        hasHistory ? List.of(new ReplayMode.History(session, "")) : List.of();
    ReplayMode mode =
        prepare(call, runs, recording, options, drafts, histories).withCrews(crewDrafts);
    BiConsumer<String, ObjectNode> startTurn =
        (run, input) -> start(call, run, RunStarter.StartRequest.builtin("ask-agent", input), mode);
    conversation.send(runs, messages, startTurn);
    return id;
  }

  /** Returns whether the run of a message has completed, or has failed as the recorded one did. */
  public static boolean endedAsRecorded(JsonNode message, RunStatus status) {
    return status == RunStatus.COMPLETED
        || (status == RunStatus.FAULTED && RecordedFailure.in(message).isPresent());
  }

  /**
   * Stores a replay, and returns the mode with which its runs must start.
   *
   * @param runs the ids of the runs that the caller will start; the first is the replay's id
   */
  public ReplayMode prepare(
      ApiCall call,
      List<String> runs,
      Recording recording,
      ReplayOptions options,
      List<AgentDefinition> drafts,
      List<ReplayMode.History> histories) {
    RunStarter.requireUnreserved(call, runs.getFirst());
    RunId id = new RunId(call.tenant(), runs.getFirst());
    ReplayMode mode =
        new ReplayMode(
            id.id(),
            options.model(),
            options.liveReads(),
            toolsOf(recording, options),
            drafts.stream().map(Json::tree).toList(),
            Optional.of(histories),
            Optional.empty(),
            recording.findDate(),
            false);
    var rights = call.caller().rights();
    Optional<String> other = mode.modelTarget().otherModel();
    if (other.isPresent() && !ModelPermissions.allows(rights, other.get(), other.get())) {
      throw ProblemException.notPermitted(ModelPermissions.permission(other.get()));
    }
    if (findRun(id).filter(it -> !isReplay(it, id.id())).isPresent()) {
      throw inUse(id);
    }
    Optional<List<SessionId>> sessions =
        mode.histories().map(all -> all.stream().map(ReplayMode.History::session).toList());
    var replay = new ReplayStore.Replay(call.caller().id(), runs, options, recording, sessions);
    if (!store().create(call.tenant(), replay)
        && !store().find(id).map(ReplayService::identity).equals(Optional.of(identity(replay)))) {
      throw inUse(id);
    }
    return mode;
  }

  /** The source may have gone on since the first request, so its steps do not count. */
  private static List<Object> identity(ReplayStore.Replay replay) {
    Recording.Source source = replay.recording().source();
    return List.of(
        replay.owner(), source.kind(), source.id(), JsonDigest.of(Json.tree(replay.options())));
  }

  RunView start(ApiCall call, String id, RunStarter.StartRequest request, ReplayMode mode) {
    RunId run = new RunId(call.tenant(), id);
    try {
      return Blocking.await(jobs.starter().startReplay(call, run, request, mode));
    } catch (ProblemException conflict) {
      if (conflict.status() == 404 && id.equals(mode.id()) && findRun(run).isEmpty()) {
        store().discard(run); // The workflow does not exist.
      }
      if (conflict.status() != 409) {
        throw conflict;
      }
      RunView existing = findRun(run).orElseThrow(() -> inUse(run));
      if (isReplay(existing, mode.id())) {
        return existing;
      }
      if (id.equals(mode.id())) {
        store().discard(run);
      }
      throw inUse(run);
    }
  }

  private static boolean isReplay(RunView run, String replay) {
    return replay.equals(run.labels().get(ReplayMode.LABEL));
  }

  private Optional<RunView> findRun(RunId run) {
    return Blocking.await(JobIds.findRun(jobs.modules().runs(), run));
  }

  private static ProblemException inUse(RunId run) {
    return ProblemException.conflict(
            "The name of run %s is taken by something other than this replay. Use a new name."
                .formatted(run.id()))
        .withCode(ErrorCode.JOB_IN_USE);
  }

  /** Returns what a replay has done so far. It checks no permissions. */
  public Recording replayed(String tenant, String id) {
    return replayed(tenant, jobs.requireReplay(tenant, id));
  }

  private Recording replayed(String tenant, ReplayStore.Replay replay) {
    Set<String> gatewayTools = new HashSet<>(replay.recording().calledGatewayTools());
    if (replay.recording().modelSteps().anyMatch(it -> it.agent().isPresent())) {
      // A session answers this call itself, so the recording has no step for it.
      gatewayTools.add(InternalTools.WITHDRAW);
    }
    List<RunId> runIds = replay.runs().stream().map(it -> new RunId(tenant, it)).toList();
    return recordings.reader().readRuns(runIds, gatewayTools);
  }

  /** Compares a replay with its recording. It checks no permissions. */
  public ReplayComparison compare(String tenant, String id, ComparisonOptions options) {
    ReplayStore.Replay replay = jobs.requireReplay(tenant, id);
    ComparisonOptions all = options.at(progress(tenant, replay));
    return compare(replay, replayed(tenant, replay), all);
  }

  private ReplayComparison compare(
      ReplayStore.Replay replay, Recording replayed, ComparisonOptions options) {
    ComparisonOptions effective = options.excluding(replay.options().exclusions());
    return RecordingComparator.compare(
        replay.recording(), replayed, replay.options().standIns(), effective);
  }

  /** Only its agent knows when a job is done, so the comparison judges that from its calls. */
  private Progress progress(String tenant, ReplayStore.Replay replay) {
    JsonNode input = replay.recording().input();
    Progress progress = Progress.FINISHED;
    for (int i = 0; i < replay.runs().size() && progress == Progress.FINISHED; i++) {
      JsonNode message = input.has("messages") ? input.path("messages").path(i) : input;
      progress =
          findRun(new RunId(tenant, replay.runs().get(i)))
              .filter(it -> JobService.isJob(it) || endedAsRecorded(message, it.status()))
              .map(it -> it.status().ended() ? Progress.FINISHED : Progress.OPEN)
              .orElse(Progress.UNFINISHED);
    }
    return progress;
  }

  /** Returns a comparison with the origin of its recording, if the caller may read both sides. */
  public JsonNode describeComparison(ApiCall call, RunId run, SuiteAccess reviews) {
    var _ = jobs.requireReadable(call, run);
    ReplayStore.Replay replay = jobs.requireReplay(run.tenant(), run.id());
    if (!replay.owner().equals(call.caller().id())) {
      recordings().requireSourcesReadable(call, replay.recording());
    }
    Progress progress = progress(run.tenant(), replay);
    Recording replayed = replayed(run.tenant(), replay);
    recordings().requireSourcesReadable(call, replayed);
    Recording.Source source = replay.recording().source();
    JsonNode query = Json.tree(Map.of("exclude", call.queryValues("exclude")));
    List<String> exclusions = JsonFieldReader.bind(query, ReplayOptions::readExclusions);
    ComparisonOptions options =
        reviews.review(run.tenant(), run.id()).excluding(exclusions).at(progress);
    ObjectNode json = (ObjectNode) Json.tree(compare(replay, replayed, options));
    json.put("model", replay.options().model());
    ObjectNode origin = json.putObject("source").put("kind", source.kind()).put("id", source.id());
    source.runs().stream().findFirst().ifPresent(it -> origin.put("run", it));
    return json;
  }

  /** Defines the tools that count as registered in a replay. */
  private static List<ToolDefinition> toolsOf(Recording recording, ReplayOptions options) {
    boolean isForAgents = !Set.of("job", "thread").contains(recording.source().kind());
    Map<String, Recording.Tool> tools = new TreeMap<>();
    for (Recording.Tool it : recording.tools()) {
      tools.put(it.name(), isForAgents ? it : bare(it.name(), it.risk()));
    }
    recording
        .toolSteps()
        .filter(it -> !it.local() && !it.tool().contains(":"))
        .filter(it -> !it.refusedBy().equals(Optional.of("tool-known")))
        .map(it -> bare(it.tool(), it.effect() ? ToolRisk.WRITE : ToolRisk.READ))
        .forEach(it -> tools.putIfAbsent(it.name(), it));
    options.standIns().forEach(it -> tools.putIfAbsent(it.tool(), bare(it.tool(), ToolRisk.WRITE)));
    return tools.values().stream().map(ReplayService::define).toList();
  }

  private static Recording.Tool bare(String name, ToolRisk risk) {
    return new Recording.Tool(name, "", Json.object().put("type", "object"), risk, false);
  }

  /** Returns the definition under which a recorded tool is called where it is not registered. */
  private static ToolDefinition define(Recording.Tool tool) {
    return new ToolDefinition(
        tool.name(),
        ReplayMode.TOOL_KIND,
        tool.description(),
        tool.parameters(),
        Optional.empty(),
        tool.risk(),
        OnUnknownOutcome.IDEMPOTENT,
        Duration.ofSeconds(30),
        List.of(),
        Json.object());
  }

  /**
   * Sends the messages of a replayed session. It ends each repeated wait at the point where the
   * recorded one ended, and its call then gets the recorded result. Methods block.
   */
  private static final class ReplayConversation {

    /** A run adds the replay's id to this name of an agent's session. */
    static final String SESSION = "replay";

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final RunEntityClient runs;
    private final ReplayStore store;
    private final ApiCall call;
    private final RunId replay;
    private final SessionId session;
    private final List<RecordedWait> waits;
    private final long deadline;
    private final List<Turn> open = new ArrayList<>();

    private record Turn(RunId run, JsonNode message) {}

    ReplayConversation(
        JobService jobs,
        ApiCall call,
        String id,
        SessionId session,
        Recording recording,
        Duration timeout) {
      this.runs = jobs.modules().runs();
      this.store = jobs.services().replays();
      this.call = call;
      this.replay = new RunId(call.tenant(), id);
      this.session = session;
      this.waits = RecordedWait.in(recording);
      this.deadline = System.nanoTime() + timeout.toNanos();
    }

    /** Starts a run with each id for the message with the same index, until one of them fails. */
    void send(List<String> ids, List<JsonNode> messages, BiConsumer<String, ObjectNode> starter) {
      try {
        for (int i = 0; i < ids.size(); i++) {
          ObjectNode input = Json.object().set("data", Json.object());
          input.setAll((ObjectNode) messages.get(i));
          input.put("agent", session.agent()).put("session", SESSION).remove(RecordedFailure.FIELD);
          starter.accept(ids.get(i), input);
          open.add(new Turn(new RunId(call.tenant(), ids.get(i)), messages.get(i)));
          if (!awaitTurns(i + 1 < ids.size() ? i + 1 : Integer.MAX_VALUE)) {
            return;
          }
        }
      } finally {
        cancelOpenTurns();
      }
    }

    /**
     * Waits until each turn has ended as recorded or has a call that must go on waiting. Returns
     * false if a turn has ended in another way or the time is up.
     *
     * @param sent the number of messages after which the waits that are now due had ended
     */
    private boolean awaitTurns(int sent) {
      while (System.nanoTime() < deadline) {
        for (Turn turn : List.copyOf(open)) {
          RunStatus status = awaitStatus(turn.run);
          if (status.ended()) {
            open.remove(turn);
            if (!ReplayService.endedAsRecorded(turn.message, status)) {
              return false;
            }
          }
        }
        if (open.isEmpty() || (!waits.isEmpty() && endNextWait(sent))) {
          return true;
        }
        Blocking.pause(POLL_INTERVAL);
      }
      return false;
    }

    /** The run of a turn that waits does not settle, so it is only read. */
    private RunStatus awaitStatus(RunId run) {
      return Blocking.await(
              waits.isEmpty() ? runs.awaitSettled(run, Duration.ofSeconds(2)) : runs.get(run))
          .status();
    }

    /** Ends one due wait once no turn is working, and returns true if none is due by then. */
    private boolean endNextWait(int sent) {
      List<SessionWait> waiting = Blocking.await(runs.sessions().get(session)).waiting();
      Map<String, RecordedWait> repeated = waiting.isEmpty() ? Map.of() : store.findWaits(replay);
      List<SessionWait> held =
          waiting.stream().filter(it -> repeated.containsKey(it.subject())).toList();
      if (!open.stream()
          .allMatch(
              turn -> held.stream().anyMatch(it -> it.key().startsWith(turn.run.id() + "-")))) {
        return false;
      }
      List<RecordedWait> ended = waits.stream().filter(it -> it.until() <= sent).toList();
      Optional<SessionWait> due =
          held.stream()
              .filter(it -> ended.contains(repeated.get(it.subject())))
              .min(Comparator.comparingInt(it -> ended.indexOf(repeated.get(it.subject()))));
      due.ifPresent(this::release);
      return due.isEmpty();
    }

    private void release(SessionWait wait) {
      try {
        var _ =
            Blocking.await(
                runs.ask(
                    new RunId(call.tenant(), wait.run()),
                    new WaitAnswer.Confirmation(true).toJson(),
                    (answer, to) ->
                        new RunCommand.Answer(wait.waitId(), answer, call.caller().owner(), to)));
      } catch (RuntimeException e) {
        // The session may still list a wait that its run has ended.
        if (ProblemMapper.toProblem(e).status() != 409) {
          throw e;
        }
      }
    }

    private void cancelOpenTurns() {
      String reason =
          System.nanoTime() < deadline ? "The replay has stopped." : "The replay took too long.";
      for (Turn turn : open) {
        var _ = runs.cancel(turn.run, call.caller().id(), reason);
      }
    }
  }
}
