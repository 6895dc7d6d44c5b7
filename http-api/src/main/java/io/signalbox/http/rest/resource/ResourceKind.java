package io.signalbox.http.rest.resource;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.DefinitionCredentials;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.support.json.Slip;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A kind of tenant resource that is stored by name. A registered kind gets PUT, GET, list and
 * DELETE routes with versioned storage, authorization, idempotency and audit. Its methods run on a
 * virtual thread and may block. A PUT must accept what a GET returned, and then change nothing.
 *
 * <p>docs/contributing/extending.md has an example and the steps for adding a kind.
 *
 * @param <T> the parsed resource, whose JSON form is stored
 */
public interface ResourceKind<T> {
  /**
   * The names of a kind, and the permissions that reading and writing require.
   *
   * @param name the kind as it is stored, such as {@code taint-rule}; it must never change
   * @param path the path of the collection, such as {@code /v1/taint-rules}
   */
  record Identity(String name, String path, ResourceAccess access) {}

  Identity identity();

  default String name() {
    return identity().name();
  }

  default String path() {
    return identity().path();
  }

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
   * Returns the slips that only other resources or the stored version reveal. Unknown and misplaced
   * fields are found for every kind.
   */
  default List<Slip> findSlips(
      ResourceContext context, String name, T resource, JsonNode definition) {
    return List.of();
  }

  /** Returns the safeguards of tools that the stored version has and the definition lacks. */
  default List<Slip> findDropped(
      ResourceContext context, String name, JsonNode definition, Predicate<String> remains) {
    return findIfExists(context, name)
        .map(it -> Slip.findDropped(it.body(), definition, remains))
        .orElse(List.of());
  }

  /**
   * Refuses a body with a credential in plain text, and puts the stored values in place of masked
   * ones.
   */
  default JsonNode acceptCredentials(ResourceContext context, String name, JsonNode body) {
    return DefinitionCredentials.accept(
        name(), body, () -> findIfExists(context, name).map(CatalogResource::body));
  }

  /**
   * Stores a parsed resource. Override it for checks that need the caller, the network, other
   * resources or the runtime.
   */
  default Catalog.Saved store(ResourceContext context, String name, T resource) {
    return context.save(
        catalog -> catalog.put(context.tenant(), name(), name, Json.tree(resource)));
  }

  /** Returns a stored resource, or fails with 404. */
  default CatalogResource find(ResourceContext context, String name) {
    return context.find(name(), ResourceNames.validOrNotFound(name(), name));
  }

  default Optional<CatalogResource> findIfExists(ResourceContext context, String name) {
    try {
      return Optional.of(find(context, name));
    } catch (ProblemException e) {
      if (e.status() != 404) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /** Returns the stored resources that the request's limit and cursor select. */
  default Catalog.Page findPage(ResourceContext context) {
    return join(new NamedResourceHandler(context.modules(), name()).findPage(context.call()));
  }

  /**
   * Returns the resources of this kind that the gateway's settings define, as responses show them.
   * They can be read and listed, but not deleted.
   */
  default List<ObjectNode> configured() {
    return List.of();
  }

  /** Like {@link #configured()}, for a kind whose settings name a tenant. */
  default List<ObjectNode> configured(String tenant) {
    return configured();
  }

  /**
   * Returns the names that a caller may read without the permission of an {@code ADMIN_OR_OWN}
   * kind. In an {@code ADMIN_OR_LEAD} kind, a lead owns those of the form {@code team-TEAM--NAME}.
   */
  default Set<String> ownNames(ResourceContext context) {
    boolean isForLeads = identity().access() == ResourceAccess.ADMIN_OR_LEAD;
    return isForLeads ? context.namesOfLedTeams(name()) : Set.of();
  }

  /** Returns the kind's routes other than the four that every kind has. */
  default List<HttpEndpoint> extraEndpoints(ModuleClients modules) {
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

  /** Converts a stored resource to the form that responses have. */
  default ObjectNode toJson(CatalogResource stored) {
    return NamedResourceHandler.toJson(stored);
  }

  /**
   * Converts a response to the form that {@code signalbox resources export} writes and {@link
   * #parse} reads. The reserved fields {@code name}, {@code version}, {@code digest}, {@code
   * createdAt}, {@code warnings}, {@code notice}, {@code source} and {@code shadowed} are already
   * removed.
   */
  default ObjectNode toSpec(ObjectNode response) {
    return response;
  }

  /** Returns the body of a GET response. Override it to add data that is not stored. */
  default ObjectNode describe(ResourceContext context, String name) {
    CatalogResource stored = find(context, name);
    return renderer(context, List.of(stored)).apply(stored);
  }

  /** Returns the body of a PUT response. */
  default ObjectNode describeSaved(CatalogResource stored) {
    return toJson(stored);
  }

  /** Returns the function that renders each item of a list response. */
  default Function<CatalogResource, ObjectNode> renderer(
      ResourceContext context, List<CatalogResource> items) {
    return this::toJson;
  }

  /** Deletes a resource. Override it to refuse that, or to remove dependent data. */
  default void delete(ResourceContext context, String name) {
    join(new NamedResourceHandler(context.modules(), name()).delete(context.call(), name));
  }
}
