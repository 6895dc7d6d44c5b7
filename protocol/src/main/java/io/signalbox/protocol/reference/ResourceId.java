package io.signalbox.protocol.reference;

import io.signalbox.protocol.tool.InternalTools;
import java.util.Optional;

/**
 * Identifies a resource of any kind within a tenant.
 *
 * @param name the name, which is {@code NAMESPACE/NAME} for a workflow and the id for a key
 */
public record ResourceId(String kind, String name) {
  public static final String AGENT = "agent";
  public static final String CHANNEL = "channel";
  public static final String CREW = "crew";
  public static final String GUARDRAIL = "guardrail";
  public static final String HOOK = "hook";
  public static final String KEY = "key";
  public static final String KNOWLEDGE = "knowledge";
  public static final String MCP_SERVER = "mcp-server";
  public static final String OPENAPI_SERVICE = "openapi-service";
  public static final String PERSON = "person";
  public static final String PROVIDER = "provider";
  public static final String ROLE = "role";
  public static final String ROUTE = "model-route";
  public static final String SECRET = "secret";
  public static final String SUITE = "suite";
  public static final String TOOL = "tool";
  public static final String WORKFLOW = "workflow";

  /** Identifies a workflow. A crew is stored as a workflow, and has one id under both names. */
  public static ResourceId workflow(String namespace, String name) {
    return namespace.equals(InternalTools.CREWS)
        ? new ResourceId(CREW, name)
        : new ResourceId(WORKFLOW, namespace + "/" + name);
  }

  /** Identifies a resource of the catalog. Only a workflow's namespace is part of its id. */
  public static ResourceId of(String kind, String namespace, String name) {
    return kind.equals(WORKFLOW) ? workflow(namespace, name) : new ResourceId(kind, name);
  }

  /** Returns the namespace of a workflow or crew. Other kinds have none. */
  public Optional<String> namespace() {
    return switch (kind) {
      case CREW -> Optional.of(InternalTools.CREWS);
      case WORKFLOW -> Optional.of(name.split("/", 2)[0]);
      default -> Optional.empty();
    };
  }

  /** Returns the kind and name for a message, such as {@code knowledge base 'handbook'}. */
  public String describe() {
    String noun =
        switch (kind) {
          case KNOWLEDGE -> "knowledge base";
          case MCP_SERVER -> "MCP server";
          case OPENAPI_SERVICE -> "OpenAPI service";
          default -> kind.replace('-', ' ');
        };
    return noun + " '" + name + "'";
  }
}
