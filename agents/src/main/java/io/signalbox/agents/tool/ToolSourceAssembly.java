package io.signalbox.agents.tool;

import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.openapi.OpenApiDocumentImporter;
import io.signalbox.protocol.openapi.ToolSources;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Creates the services through which the API imports and describes tools. */
public final class ToolSourceAssembly {
  private ToolSourceAssembly() {}

  public static ToolSources create(ToolSettings settings) {
    InstantSource clock = InstantSource.system();
    Supplier<OutboundHttpTransport> transports =
        () -> new OutboundHttpTransport(settings.http(), settings.egress(), clock);
    return new ToolSources(
        new OpenApiDocumentImporter(settings.openapi().maxBytes(), transports, clock),
        missingCredentials(settings));
  }

  private static Map<String, String> missingCredentials(ToolSettings settings) {
    Map<String, String> variablesByFamily = new HashMap<>();
    if (!settings.github().token().isPresent()) {
      variablesByFamily.put("github", "GITHUB_TOKEN");
    }
    if (!settings.slack().token().isPresent()) {
      variablesByFamily.put("slack", "SLACK_BOT_TOKEN");
    }
    if (!settings.jira().token().isPresent() || settings.jira().baseUrl().isEmpty()) {
      variablesByFamily.put("jira", "JIRA_BASE_URL, JIRA_EMAIL and JIRA_API_TOKEN");
    }
    Map<String, String> missing = new HashMap<>();
    variablesByFamily.forEach(
        (family, variables) ->
            BuiltinToolRegistry.readDefinitions(family)
                .forEach(
                    tool ->
                        missing.put(
                            tool.name(),
                            "Set " + variables + " in the gateway's environment and restart it.")));
    return missing;
  }
}
