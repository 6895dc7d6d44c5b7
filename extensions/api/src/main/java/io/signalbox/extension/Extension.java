package io.signalbox.extension;

import com.typesafe.config.Config;
import io.signalbox.agents.guardrail.DetectorDescriptor;
import io.signalbox.agents.tool.ToolSet;
import io.signalbox.http.RouteContext;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.ApiParts;
import io.signalbox.http.rest.apply.KindDescription;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.definition.SettingsType;
import io.signalbox.protocol.memory.MemoryServices;
import io.signalbox.runtime.erasure.ErasureHook;
import io.signalbox.runtime.storage.Database;
import java.util.List;
import java.util.Optional;

/**
 * A feature outside the core. A node loads each class that a jar lists in {@code
 * META-INF/services/io.signalbox.extension.Extension}, and does not start if the extension uses a
 * name or a route that is taken. An extension is trusted code, and all nodes need the same ones.
 */
public interface Extension {
  /** Returns a unique name, such as {@code vendor-tools}. It is stored, so it must never change. */
  String name();

  /**
   * Checks the extension's settings, which its {@code reference.conf} declares, before anything
   * starts.
   *
   * @throws IllegalArgumentException if a setting is invalid
   */
  default void validate(Config config) {}

  /** Returns the extension's tools. It is also called to check settings, so it starts nothing. */
  default List<ToolSet> tools(Config config) {
    return List.of();
  }

  /** Returns the tools that use the gateway's database. A connector does not have them. */
  default List<ToolSet> databaseTools(Config config, Database database) {
    return List.of();
  }

  /** Creates the detectors that the checks of guardrails can name. */
  default List<DetectorDescriptor> detectors(Config config, DetectorDescriptor.Context calls) {
    return List.of();
  }

  /**
   * Returns the kinds of resource that the catalog stores for the extension.
   *
   * @param connections the secrets and providers in the node's settings
   */
  default List<ResourceKind<?>> resourceKinds(
      ExtensionContext node, ConnectionDirectory connections) {
    return List.of();
  }

  /** Returns the settings that users may deploy as plain data, for workflows to read. */
  default List<SettingsType> settingsTypes() {
    return List.of();
  }

  /** Describes to the CLI the kinds of resource that the extension's own routes serve. */
  default List<KindDescription> kindsWithOwnRoutes() {
    return List.of();
  }

  /**
   * Creates the extension's routes, once on each node that serves the API. Their requests are
   * authenticated, authorized and audited like all others.
   */
  default List<HttpEndpoint> routes(ExtensionContext node, RouteContext api) {
    return List.of();
  }

  /** Replaces {@link #routes} in an extension that also provides a service to the core's routes. */
  default ApiParts api(ExtensionContext node, RouteContext api) {
    return ApiParts.of(routes(node, api));
  }

  /** Starts the extension's background work, once on each node, before the node is ready. */
  default void start(ExtensionContext node) {}

  /** Creates the hook that an extension needs if it stores content outside the journals. */
  default Optional<ErasureHook> erasureHook(ExtensionContext node) {
    return Optional.empty();
  }

  /** Starts the store behind the memory tools of agents. Only one extension may provide it. */
  default Optional<MemoryServices> memory(ExtensionContext node) {
    return Optional.empty();
  }
}
