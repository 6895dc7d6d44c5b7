package io.signalbox.http.rest.resource;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A kind of tenant resource that is stored by name. A registered kind gets PUT, GET, list and
 * DELETE routes with versioned storage, authorization, idempotency and audit. No method may block.
 *
 * <p>To add a kind:
 *
 * <ol>
 *   <li>Implement this interface and register the class in {@code ResourceKindRegistry}.
 *   <li>Describe its four routes in openapi.yaml, and regenerate the API reference with {@code
 *       ApiReferencePageTest}. {@code AuthorizationMatrixJourney} calls every route, so give it
 *       test data for the new ones.
 *   <li>If runs must read the kind, add a component to {@code TenantRules} and fill it in {@code
 *       TenantCatalogCache.read}, both in the runtime module. A run does not query resources; each
 *       decision receives the tenant's cached {@code TenantRules}.
 * </ol>
 *
 * <p>docs/contributing/extending.md has an example.
 *
 * @param <T> the parsed resource, whose JSON form is stored
 */
public interface ResourceKind<T> {
  /** Returns the kind as it is stored, such as {@code taint-rule}. It must never change. */
  String name();

  /** Returns the path of the collection, such as {@code /v1/taint-rules}. */
  String path();

  /** Returns the permissions that reading and writing require. */
  ResourceAccess access();

  /**
   * Reads a resource from a request body. The request is rejected if the reader holds an error
   * afterwards, or if the body has a field that was not read.
   */
  T parse(String name, JsonFieldReader fields);

  /**
   * Adds the errors of a parsed resource to the reader. They are reported together with the errors
   * of parsing, so an invalid field has its fallback value here.
   */
  default void validate(T resource, JsonFieldReader fields) {}

  /**
   * Makes the checks that need the caller, the network or other resources, after the resource has
   * been parsed. A failure refuses the request. It stores nothing.
   */
  default CompletionStage<?> beforeStore(ResourceContext context, String name, T resource) {
    return CompletableFuture.completedStage(name);
  }

  /**
   * Returns the resources of this kind that the gateway's settings define, as responses show them.
   * They can be read and listed, but not deleted.
   */
  default CompletionStage<List<ObjectNode>> configured() {
    return CompletableFuture.completedStage(List.of());
  }

  /**
   * Returns the names that a caller may read without the permission of an {@code ADMIN_OR_OWN}
   * kind.
   */
  default Set<String> ownNames(Principal caller) {
    return Set.of();
  }

  /** Returns the kind's routes other than the four that every kind has. */
  default List<HttpEndpoint> extraEndpoints() {
    return List.of();
  }

  /** Returns whether the error for a malformed request body must not quote any part of it. */
  default boolean hasConfidentialBody() {
    return false;
  }

  /** Returns the word for this kind in the error for a PUT with an invalid name. */
  default String displayName() {
    return name();
  }

  /** Returns the command that stores a resource. Override it if the runtime must also check it. */
  default CatalogCommand storeCommand(
      String tenant, String name, T resource, ActorRef<CatalogReply> replyTo) {
    return new CatalogCommand.Put(tenant, name(), name, Json.tree(resource), replyTo);
  }

  /**
   * Returns the command that stores a resource for this request. Override it if the caller matters.
   */
  default CatalogCommand storeCommand(
      ApiCall call, String name, T resource, ActorRef<CatalogReply> replyTo) {
    return storeCommand(call.tenant(), name, resource, replyTo);
  }

  /** Converts a stored resource to the form that responses have. */
  default ObjectNode toJson(CatalogResource stored) {
    return NamedResourceHandler.toJson(stored);
  }

  /**
   * Converts a response to the form that {@code signalbox export} writes and {@link #parse} reads.
   * The reserved fields {@code name}, {@code version}, {@code digest}, {@code createdAt}, {@code
   * warnings}, {@code notice}, {@code source} and {@code shadowed} are already removed.
   */
  default ObjectNode toSpec(ObjectNode response) {
    return response;
  }

  /** Returns the body of a GET response. Override it to add data that is not stored. */
  default CompletionStage<ObjectNode> describe(ResourceContext context, CatalogResource stored) {
    return renderer(context).thenApply(render -> render.apply(stored));
  }

  /** Returns the function that renders each item of a list response. */
  default CompletionStage<Function<CatalogResource, ObjectNode>> renderer(ResourceContext context) {
    return CompletableFuture.completedStage(this::toJson);
  }

  /** Checks that the resource may be deleted. A failure refuses the request. */
  default CompletionStage<?> beforeDelete(ResourceContext context, String name) {
    return CompletableFuture.completedStage(name);
  }

  /** Removes data that belongs to a deleted resource. The response waits for the result. */
  default CompletionStage<?> afterDelete(ResourceContext context, String name) {
    return CompletableFuture.completedStage(name);
  }
}
