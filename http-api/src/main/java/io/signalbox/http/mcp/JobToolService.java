package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists and calls the tools of a job. A replay also has the tools of its recording, so it works on
 * a gateway where they are not registered. Methods block.
 */
public record JobToolService(McpCatalog catalog, JobService jobs) {
  /** The fields of {@code _meta} in which clients pass on the id that the model gave a call. */
  private static final List<String> CALL_ID_FIELDS =
      List.of("io.signalbox/callId", "claudecode/toolUseId");

  private static final int MAX_CALL_ID_LENGTH = 300;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  /**
   * The tool that a request names.
   *
   * @param child the child run to start, if the tool is an agent or a workflow
   * @param raw whether its results are already in the protocol's format
   */
  private record Target(String name, Optional<JsonNode> child, boolean raw) {}

  ArrayNode list(ApiCall call) {
    ArrayNode tools =
        Blocking.await(catalog.view(call).thenCompose(it -> catalog.tools(it, Json.object())));
    Set<String> listed =
        tools.valueStream().map(it -> it.path("name").asText()).collect(Collectors.toSet());
    for (Recording.Tool it : jobs.findRecording(call).map(Recording::tools).orElse(List.of())) {
      String name = PortableToolNames.encode(it.name(), _ -> false);
      if (!listed.contains(name)
          && !listed.contains(PortableToolNames.withHashSuffix(it.name()))
          && McpCatalogView.isVisible(call.caller().rights(), it.name())) {
        ObjectNode tool = tools.addObject().put("name", name).put("description", it.description());
        tool.set("inputSchema", McpCatalog.objectSchema(it.parameters()));
        tool.putObject("annotations")
            .put("readOnlyHint", it.risk() == ToolRisk.READ)
            .put("destructiveHint", it.risk() == ToolRisk.DESTRUCTIVE);
      }
    }
    return tools;
  }

  /**
   * Calls a tool in the caller's job, and returns the result in the format of MCP, or the JSON-RPC
   * error if the job refuses the call.
   *
   * @param id distinguishes the caller's requests
   * @param hold how long to wait before the call is reported as still running
   */
  public JsonNode call(ApiCall call, int id, String tool, JsonNode arguments, Duration hold) {
    JsonNode params = Json.object().put("name", tool).set("arguments", arguments);
    try {
      PendingJobToolCall pending = begin(call, IntNode.valueOf(id), params, hold, false);
      Optional<JsonNode> result = Optional.empty();
      while (result.isEmpty()) {
        result = pending.await(POLL_INTERVAL, () -> false);
      }
      return result.get();
    } catch (McpRequestException | ProblemException | RefusalException e) {
      return McpRequestException.of(e).toRpcError(IntNode.valueOf(id));
    }
  }

  /** Prepares the call that the parameters of a {@code tools/call} request describe. */
  PendingJobToolCall begin(
      ApiCall call, JsonNode id, JsonNode params, Duration hold, boolean interrupts) {
    long deadline = System.nanoTime() + hold.toNanos();
    JobRequest.ToolClient client =
        new JobRequest.ToolClient(
            callId(params), JsonDigest.of(id), NodeClock.now().plus(hold), Optional.empty());
    JsonNode arguments =
        params.path("arguments").isObject() ? params.path("arguments") : Json.object();
    String called = params.path("name").asText();
    JsonNode action = params.path("_meta").get(JobActionProtocol.FIELD);
    Target target =
        action == null
            ? find(call, params, arguments)
            : new Target(called, Optional.empty(), false);
    var key =
        Optional.ofNullable(params.path("_meta").path("io.signalbox/key").textValue())
            .map(Sha256::hex);
    var toolClient = Optional.of(client);
    var request =
        new JobRequest.Tool(
            target.name(), called, arguments, target.child(), key, toolClient, Optional.empty());
    if (action != null) {
      request = new JobActionProtocol(jobs, call).read(request, action);
    }
    boolean pollsItself = action != null || params.path("_meta").has("io.signalbox/key");
    String ticket =
        call.header("Signalbox-Process")
            .filter(_ -> params.path("_meta").path("io.signalbox/stableId").booleanValue())
            .map(request::stableTicket)
            .orElseGet(() -> UUID.randomUUID().toString());
    return new PendingJobToolCall(
        jobs, call, request, ticket, target.raw(), deadline, interrupts, pollsItself);
  }

  private static Optional<String> callId(JsonNode params) {
    return CALL_ID_FIELDS.stream()
        .map(it -> params.path("_meta").path(it).asText(""))
        .filter(it -> !it.isEmpty())
        .findFirst()
        .map(it -> it.length() > MAX_CALL_ID_LENGTH ? Sha256.hex(it) : it);
  }

  private Target find(ApiCall call, JsonNode params, JsonNode arguments) {
    String name =
        Blocking.await(catalog.resolveToolName(call, "tools/call", params)).path("name").asText();
    try {
      var planner =
          new McpRunPlanner(catalog, call, JobService.runId(call).id(), Json.object(), false);
      RunStarter.StartRequest request = planner.planTool(name, arguments).startRequest();
      boolean isDirect =
          request.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
              && request.name().equals("call-tool");
      SessionLocator sessions = new SessionLocator(jobs.services().journals());
      Optional<JsonNode> workflow =
          Optional.of(request)
              .filter(_ -> !isDirect)
              .map(it -> Blocking.await(sessions.withOwnSession(call, it)).toChildWorkflowJson());
      return new Target(name, workflow, McpTasks.isRaw(request.labels()));
    } catch (McpRequestException unknown) {
      Optional<Recording> replayed = jobs.findRecording(call);
      if (replayed.isEmpty()) {
        catalog.countIfUnknown(call, name);
      }
      // A replay journals even a call of an unknown tool, so that its comparison shows the attempt.
      Recording recording = replayed.filter(_ -> isName(name)).orElseThrow(() -> unknown);
      Optional<Recording.Tool> tool =
          recording.tools().stream().filter(it -> isCalled(it.name(), name)).findFirst();
      Stream<String> called =
          recording.toolSteps().map(RecordedStep.ToolStep::tool).filter(it -> isCalled(it, name));
      String toolName = tool.map(Recording.Tool::name).or(called::findFirst).orElse(name);
      return new Target(toolName, Optional.empty(), tool.filter(Recording.Tool::raw).isPresent());
    }
  }

  private static boolean isName(String name) {
    return name.matches("[\\w.-]{1,200}");
  }

  private static boolean isCalled(String tool, String name) {
    return tool.equals(name) || PortableToolNames.encode(tool, _ -> false).equals(name);
  }
}
