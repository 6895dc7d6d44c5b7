package io.signalbox.http.jobs;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.run.ReplayMode;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Defines the tools that count as registered in a replay. It is pure. */
final class ReplayToolDefinitions {
  private ReplayToolDefinitions() {}

  /** A job lists its tools from the stored recording, so its run needs only their risks. */
  static List<ToolDefinition> of(Recording recording, ReplayOptions options) {
    boolean isForAgents = !Set.of("job", "thread").contains(recording.source().kind());
    Map<String, Recording.Tool> tools = new TreeMap<>();
    for (Recording.Tool it : recording.tools()) {
      tools.put(it.name(), isForAgents ? it : bare(it.name(), it.risk()));
    }
    recording
        .toolSteps()
        .filter(
            it ->
                !it.local()
                    && !it.tool().contains(":")
                    && !it.refusedBy().equals(Optional.of("tool-known")))
        .forEach(
            it ->
                tools.putIfAbsent(
                    it.tool(), bare(it.tool(), it.effect() ? ToolRisk.WRITE : ToolRisk.READ)));
    options.standIns().forEach(it -> tools.putIfAbsent(it.tool(), bare(it.tool(), ToolRisk.WRITE)));
    return tools.values().stream().map(ReplayToolDefinitions::define).toList();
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
}
