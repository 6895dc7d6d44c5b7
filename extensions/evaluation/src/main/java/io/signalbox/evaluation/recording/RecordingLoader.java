package io.signalbox.evaluation.recording;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.CatalogLister;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.RecordedToolNames;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.SessionRecording;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads recordings for a caller. A job's owner may read its recording. Any other reader needs the
 * permissions to read the run and the content of its model calls. Methods block.
 */
public record RecordingLoader(JobService jobs, RecordingReader reader) {
  private static final int MAX_UNUSED_TOOLS = 200;

  public Recording ofJob(ApiCall call, String name) {
    try {
      return ofRun(call, jobs.findJob(call, name).id());
    } catch (ProblemException problem) {
      if (problem.status() != 404) {
        throw problem;
      }
      String hint = name.endsWith(".job") ? " A job's name is its run's id without \".job\"." : "";
      throw ProblemException.notFound("There is no job \"" + name + "\"." + hint)
          .withCode(ErrorCode.RUN_NOT_FOUND);
    }
  }

  /** Reads any run with its child runs. */
  public Recording ofRun(ApiCall call, String id) {
    RunId run = new RunId(call.tenant(), id);
    var _ = jobs.requireReadable(call, run);
    Recording recording = reader.readRuns(List.of(run), Set.of());
    requireSourcesReadable(call, recording);
    return withListedTools(call, recording);
  }

  /** A recording holds the content of all of its runs, and each may be in another namespace. */
  public void requireSourcesReadable(ApiCall call, Recording recording) {
    Permissions rights = call.caller().rights();
    if (call.visibility().ignoresOwners()
        && rights.allowsInAllNamespaces("run:read")
        && rights.allowsInAllNamespaces("thread:read")) {
      return;
    }
    for (String id : recording.source().runs()) {
      try {
        var _ = jobs.requireReadable(call, new RunId(call.tenant(), id));
      } catch (ProblemException problem) {
        throw problem.status() == 404
            ? ProblemException.notPermitted("run:read for every run of this recording")
            : problem;
      }
    }
  }

  /** Returns whether the caller may read this session's history in a replay or a case. */
  public boolean mayRead(ApiCall call, SessionId session) {
    return call.caller().rights().allowsInAnyNamespace("agent:read")
        && sessions().mayCopy(call, session);
  }

  private SessionLocator sessions() {
    return new SessionLocator(jobs.services().journals());
  }

  /** Finds a thread that the caller may read, by its ID or name. */
  public static Optional<CallLog.Transcript> findThread(CallLog log, ApiCall call, String id) {
    CallLog.Visibility visibility = CallLog.Visibility.of(call.caller(), "thread:read");
    return log.readThread(
        visibility, id, call.caller().id(), new CallLog.PageRequest(1, Optional.empty()));
  }

  public Recording ofThread(ApiCall call, String idOrName) {
    if (!call.caller().rights().allowsInAnyNamespace("thread:read")) {
      throw ProblemException.notPermitted("thread:read");
    }
    CallLog.Transcript found =
        findThread(jobs.services().callLog(), call, idOrName)
            .orElseThrow(() -> ProblemException.notFound("There is no thread " + idOrName + "."));
    call.noteReading(found.owner(), "thread", found.thread().path("id").asText());
    return withListedTools(
        call, reader.readThread(call.tenant(), found.thread().path("id").asText()));
  }

  /**
   * Reads a session of this owner, or else of the caller. Its tool calls are in its runs, so the
   * caller must be able to read those.
   */
  public SessionRecording ofSession(
      ApiCall call, Optional<Owner> owner, String agent, String session) {
    if (!call.caller().rights().allowsInAnyNamespace("agent:read")) {
      throw ProblemException.notPermitted("agent:read");
    }
    SessionRecording recorded =
        reader.readSession(sessions().require(call, owner, agent, session, AccessLevel.READ));
    Recording recording = recorded.recording();
    List<String> runs = recording.source().runs();
    runs.forEach(it -> jobs.requireReadable(call, new RunId(call.tenant(), it)));
    return recorded.with(withListedTools(call, recording));
  }

  /** Reads a run for a case. A message to an agent is read as a part of its session. */
  public SessionRecording ofRunWithHistory(ApiCall call, String id) {
    RunId run = new RunId(call.tenant(), id);
    var _ = jobs.requireReadable(call, run);
    Optional<SessionId> session = reader.findSession(run);
    Optional<SessionRecording> found = session.flatMap(it -> reader.readMessages(run, it));
    if (found.isEmpty()) {
      return SessionRecording.of(ofRun(call, id));
    }
    requireSourcesReadable(call, found.get().recording());
    SessionRecording recorded = found.get().with(withListedTools(call, found.get().recording()));
    return RecordedHistory.hasContent(recorded.recording().input())
            && !mayRead(call, session.orElseThrow())
        ? recorded.withholdHistory("The caller that saved the case could not read the session.")
        : recorded;
  }

  /**
   * Adds the registered tools that the agent knew but no executor was asked for. If its requests
   * offer no tools, its code may look up any of those that the caller may use.
   */
  private Recording withListedTools(ApiCall call, Recording recording) {
    Set<String> names = new HashSet<>();
    var requests = recording.modelSteps().flatMap(step -> step.request().fields().stream());
    requests.forEach(it -> names.addAll(RecordedToolNames.offeredIn(it).keySet()));
    boolean takesAll = names.isEmpty() && recording.source().kind().equals("job");
    recording.toolSteps().forEach(it -> names.add(it.tool()));
    Map<String, Recording.Tool> tools = new TreeMap<>();
    recording.tools().forEach(it -> tools.put(it.name(), it));
    for (CatalogResource it : new CatalogLister(jobs.modules(), call).listAll("tool")) {
      JsonNode body = it.body();
      boolean isWanted =
          names.stream().anyMatch(name -> RecordedToolNames.refersTo(name, it.name()))
              || (takesAll
                  && tools.size() < MAX_UNUSED_TOOLS
                  && !body.path("kind").asText().equals("builtin"));
      if (isWanted && (names.contains(it.name()) || maySee(call, it.name()))) {
        String description = body.path("description").asText();
        JsonNode parameters = body.has("parameters") ? body.get("parameters") : Json.object();
        ToolRisk risk = ToolRisk.parse(body.path("risk").asText("write"));
        boolean isMcp = body.path("kind").asText().equals("mcp");
        var tool = new Recording.Tool(it.name(), description, parameters, risk, isMcp);
        tools.putIfAbsent(it.name(), tool);
      }
    }
    return recording.withTools(List.copyOf(tools.values()));
  }

  private static boolean maySee(ApiCall call, String tool) {
    return call.caller().rights().allowsInAnyNamespace("tool:read")
        || call.caller().rights().allowsInAnyNamespace("tool:" + tool + ":call");
  }
}
