package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.reference.ReferenceGraph;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.ClientPolicy;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A client of the node's catalog, which answers from the shared database. No method blocks. A
 * change is acknowledged only when it is visible on every node. A request is refused as too busy if
 * too many are in progress, or if the database is unavailable.
 */
public interface Catalog {
  /** Returns the same catalog for a client with this timeout and form of refusals. */
  Catalog withPolicy(ClientPolicy policy);

  /**
   * Returns the catalog of a caller. Definitions that the caller may not use do not exist for it,
   * only their owners may change them, and a new one is recorded as the caller's.
   */
  Catalog as(Principal caller);

  /** Returns the catalog for a request that stops something, which is served even if it is busy. */
  Catalog urgent();

  /**
   * Returns a catalog that makes all checks of a change and stores nothing.
   *
   * @param staged resources that are not stored yet, and that a change may refer to; the list may
   *     grow between requests
   */
  Catalog forTrial(List<CatalogResource> staged);

  /**
   * Returns a catalog that checks an agent or a crew without making it live, and returns the form
   * in which it would be stored.
   *
   * @param isRunnable whether runs can afterwards be started with the digest of a crew's workflow
   */
  Catalog forDrafts(boolean isRunnable);

  WorkflowCatalog workflows();

  McpServerCatalog mcpServers();

  /** Gets an agent, tool or other resource by name. Built-in tools exist without being deployed. */
  CompletionStage<Found> get(String tenant, String kind, String name);

  /**
   * Fails unless the resource exists. This precedes every tool call and every message, so tools and
   * agents are found in memory.
   */
  CompletionStage<?> require(String tenant, String kind, String name);

  default CompletionStage<?> requireTool(String tenant, String tool) {
    return require(tenant, ResourceId.TOOL, tool);
  }

  /** Lists the latest version of each resource of a kind, newest first. */
  CompletionStage<Page> list(String tenant, String kind, int limit, Optional<String> cursor);

  /** Lists all versions of a resource, newest first, even if the resource was deleted. */
  CompletionStage<Page> listVersions(
      String tenant, String kind, String name, int limit, Optional<String> cursor);

  /** Lists the versions of an agent from the given number downwards, even if it was deleted. */
  CompletionStage<List<AgentVersion>> listAgentVersions(
      String tenant, String name, long newest, int limit);

  /** Stores a named resource that the caller has already validated. */
  default CompletionStage<Saved> put(String tenant, String kind, String name, JsonNode body) {
    return put(tenant, kind, name, body, List.of());
  }

  /**
   * Stores a validated resource, unless one of the {@code unchanged} fields differs from the stored
   * one.
   */
  CompletionStage<Saved> put(
      String tenant, String kind, String name, JsonNode body, List<String> unchanged);

  /** Stores an agent. Replacing an owner whom a tool excludes from approving is administration. */
  CompletionStage<Saved> putAgent(Principal by, AgentDefinition agent);

  /** Stores a tool. Weakening its safeguards is administration. */
  CompletionStage<Saved> putTool(Principal by, ToolDefinition tool);

  /** Stores a policy. It is refused if one of its conditions does not compile. */
  CompletionStage<Saved> putPolicy(String tenant, Policy policy);

  /** Validates and stores a guardrail. */
  CompletionStage<Saved> putGuardrail(String tenant, Guardrail guardrail);

  /**
   * Encrypts and stores the value of a secret. Without {@code origins}, it keeps those that it has.
   */
  CompletionStage<Saved> putSecret(
      String tenant, String name, SecretValue value, Optional<List<String>> origins);

  /** Stores an imported service with its document, and replaces its tools. */
  CompletionStage<Saved> putOpenApiService(
      String tenant, String name, JsonNode body, JsonNode document, List<ToolDefinition> tools);

  CompletionStage<PinnedService> getOpenApiService(String tenant, String name);

  CompletionStage<?> delete(String tenant, String kind, String name);

  /** Gets the references between the stored and built-in resources of a tenant. */
  CompletionStage<ReferenceGraph> references(String tenant);

  /** Lists the credentials that the tenant's tools and deployed workflow versions use. */
  CompletionStage<List<CredentialUse>> credentialUses(String tenant);

  /** Lists the tools, workflows and grants that the safe defaults would stop or pause. */
  CompletionStage<List<StoppedDefinition>> previewSafeDefaults(String tenant);

  /** Returns when every node knows of the changes that were made outside the catalog. */
  CompletionStage<?> reload(String tenant);

  /** Gets the tenant's current roles. */
  CompletionStage<TenantRoles> roles(String tenant);

  /** Lists the existing definitions of a principal, ordered by kind and name. */
  CompletionStage<List<ResourceId>> listOwned(String tenant, String principal);

  /** Gets the owners of all definitions of the {@link #as caller}'s tenant. */
  CompletionStage<DefinitionOwners> owners();

  /** Reserves for the {@link #as caller} the name of a definition that is stored elsewhere. */
  CompletionStage<?> claim(ResourceId id);

  /** Shares or transfers a definition that the {@link #as caller} may change. */
  CompletionStage<?> setOwner(ResourceId id, Ownership ownership);

  /**
   * The resource is stored.
   *
   * @param created false if an identical resource already existed
   * @param latest for a workflow, the version that a run uses if it names none
   */
  record Saved(CatalogResource resource, boolean created, Optional<String> latest) {
    /** Creates the reply for a resource that has only one version at a time. */
    public Saved(CatalogResource resource, boolean created) {
      this(resource, created, Optional.empty());
    }

    /** Adds warnings to the response. They are not stored. */
    public Saved withWarnings(List<String> warnings) {
      ObjectNode body = resource.body().deepCopy();
      for (String warning : warnings) {
        body.withArrayProperty("warnings").add(Json.tree(new ValidationError("", warning)));
      }
      return new Saved(resource.withBody(body), created, latest);
    }
  }

  /**
   * The requested resource.
   *
   * @param catalog for a workflow, the current revision of the tenant's catalog, which increases
   *     with every change
   */
  record Found(CatalogResource resource, Optional<Long> catalog) {
    public Found(CatalogResource resource) {
      this(resource, Optional.empty());
    }
  }

  /** A definition that would not work as before, with the reason and the remedy. */
  record StoppedDefinition(String kind, String name, String reason) {}

  /** A page of resources. */
  record Page(List<CatalogResource> items, Optional<String> nextCursor) {
    public Page {
      items = List.copyOf(items);
    }
  }

  /** An imported service and its pinned OpenAPI document, as text or as an object. */
  record PinnedService(CatalogResource resource, JsonNode document) {}
}
