package io.signalbox.http;

import io.signalbox.http.rest.ResourceKindRegistry;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.guardrail.DetectorCatalog;
import io.signalbox.protocol.openapi.ToolSources;
import io.signalbox.protocol.quota.ModelDirectory;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The built-in resource kinds of a node that has no secrets and imports no documents. */
public final class TestResourceKinds {
  static final ToolSources TOOL_SOURCES =
      new ToolSources(new UnavailableOpenApiImporter(), Map.of());

  private TestResourceKinds() {}

  public static ResourceKindRegistry builtIn(DetectorCatalog detectors, Set<String> providers) {
    return ResourceKindRegistry.builtIn(
        detectors,
        providers,
        ConnectionDirectory.EMPTY,
        ModelDirectory.EMPTY,
        TOOL_SOURCES,
        (_, _) -> Optional.empty());
  }
}
