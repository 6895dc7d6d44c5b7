package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Lists and finds the tools of a job. A replay also has the tools of its recording, so it works on
 * a gateway where they are not registered. Methods block.
 */
record JobToolResolver(McpCatalog catalog, JobService jobs) {
  /**
   * The tool that a request names.
   *
   * @param child the child run to start, if the tool is an agent or a workflow
   * @param raw whether its results are already in the protocol's format
   */
  record Target(String name, Optional<JsonNode> child, boolean raw) {}

  ArrayNode list(ApiCall call) {
    ArrayNode tools = Blocking.await(catalog.tools(call));
    Set<String> listed =
        tools.valueStream().map(it -> it.path("name").asText()).collect(Collectors.toSet());
    for (Recording.Tool it : jobs.findRecording(call).map(Recording::tools).orElse(List.of())) {
      String name = PortableToolNames.encode(it.name(), _ -> false);
      if (!listed.contains(name)
          && !listed.contains(PortableToolNames.withHashSuffix(it.name()))
          && McpVisibility.of(call).isVisible(it.name())) {
        ObjectNode tool = tools.addObject().put("name", name).put("description", it.description());
        tool.set("inputSchema", McpCatalog.objectSchema(it.parameters()));
        tool.putObject("annotations")
            .put("readOnlyHint", it.risk() == ToolRisk.READ)
            .put("destructiveHint", it.risk() == ToolRisk.DESTRUCTIVE);
      }
    }
    return tools;
  }

  Target find(ApiCall call, JsonNode params, JsonNode arguments) {
    String name =
        Blocking.await(catalog.resolveToolName(call, "tools/call", params)).path("name").asText();
    try {
      RunStarter.StartRequest request =
          Blocking.await(
                  McpCallHandler.planTool(
                      catalog, call, JobService.runId(call).id(), name, arguments))
              .startRequest();
      boolean isDirect =
          request.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
              && request.name().equals("call-tool");
      return new Target(
          name,
          isDirect
              ? Optional.empty()
              : Optional.of(
                  Blocking.await(
                          new SessionLocator(jobs.services().journals())
                              .withOwnSession(call, request))
                      .toChildWorkflowJson()),
          McpTasks.isRaw(request.labels()));
    } catch (McpRequestException unknown) {
      // A replay journals even a call of an unknown tool, so that its comparison shows the attempt.
      Recording recording =
          jobs.findRecording(call).filter(_ -> isName(name)).orElseThrow(() -> unknown);
      Optional<Recording.Tool> tool =
          recording.tools().stream().filter(it -> isCalled(it.name(), name)).findFirst();
      return new Target(
          tool.map(Recording.Tool::name)
              .or(
                  () ->
                      recording
                          .toolSteps()
                          .map(RecordedStep.ToolStep::tool)
                          .filter(it -> isCalled(it, name))
                          .findFirst())
              .orElse(name),
          Optional.empty(),
          tool.filter(Recording.Tool::raw).isPresent());
    }
  }

  private static boolean isName(String name) {
    return name.matches("[\\w.-]{1,200}");
  }

  private static boolean isCalled(String tool, String name) {
    return tool.equals(name) || PortableToolNames.encode(tool, _ -> false).equals(name);
  }
}
