package io.signalbox.protocol.openapi;

import java.util.Map;

/**
 * The services for the places that tools come from.
 *
 * @param openApi reads OpenAPI documents
 * @param missingCredentials for each built-in tool that cannot work yet, how to configure it
 */
public record ToolSources(OpenApiImporter openApi, Map<String, String> missingCredentials) {
  public ToolSources {
    missingCredentials = Map.copyOf(missingCredentials);
  }
}
