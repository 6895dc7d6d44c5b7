package io.signalbox.agents.tool;

import io.signalbox.agents.tool.auth.AuthorizationResolver;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.ConfiguredSecret;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.tool.ToolDefinition;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Built-in tools that share a service. Every tenant has them, and their calls pass the same
 * permissions, policies, budgets and guardrails as all others.
 */
public interface ToolSet {
  /** A value that is replaced by its label in the results of all tools. */
  record MaskedCredential(String label, ConfiguredSecret secret) {}

  /**
   * What the executor of a kind shares with the node's other executors.
   *
   * @param authorizations resolves the authentication policies of workflows
   * @param users authorizes a tool's call as its {@code authentication} and {@code tls} say
   */
  record Context(
      ToolSettings settings,
      OutboundHttpTransport transport,
      SecretStore secrets,
      AuthorizationResolver authorizations,
      RequestAuthorization.Source users,
      InstantSource clock) {}

  /** Returns the definitions, by default from {@code tools.json} in the package of this class. */
  default List<ToolDefinition> definitions() {
    return BuiltinToolRegistry.readDefinitions(getClass());
  }

  /** Creates one executor for each tool, by name. The transport applies the egress rules. */
  default Map<String, ToolExecutor> executors(OutboundHttpTransport transport) {
    return Map.of();
  }

  /** Replaces the method above in tools that read their {@link #secretName}. */
  default Map<String, ToolExecutor> executors(
      OutboundHttpTransport transport, SecretStore secrets) {
    return executors(transport);
  }

  /** Creates the executors of whole kinds of tool or of call, such as {@code openapi}, by kind. */
  default Map<String, ToolExecutor> kindExecutors(Context node) {
    return Map.of();
  }

  /** Returns the configured address of the service, which is exempt from the egress rules. */
  default Optional<URI> trustedOrigin() {
    return Optional.empty();
  }

  /** Returns the credentials in every form in which the executors send them. */
  default List<MaskedCredential> credentials() {
    return List.of();
  }

  /** Names the environment variables that an operator must set before the tools can work. */
  default Optional<String> missingVariables() {
    return Optional.empty();
  }

  /** Names the secret with which a tenant can supply its own credentials instead. */
  default Optional<String> secretName() {
    return Optional.empty();
  }
}
