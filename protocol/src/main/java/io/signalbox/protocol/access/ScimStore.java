package io.signalbox.protocol.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.access.ScimResource.Kind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Stores provisioned users and groups. Each change also updates the people concerned: their groups,
 * and whether they are offboarded. Methods block, and throw a {@code RefusalException} for a name
 * that is taken or a member that does not exist.
 */
public interface ScimStore {
  /**
   * Selects a page of resources. The name and the external ID are looked up in an index.
   *
   * @param filter tests each resource that remains
   */
  record Query(
      Kind kind,
      Optional<String> name,
      Optional<String> externalId,
      Optional<Predicate<ScimResource>> filter,
      int offset,
      int limit) {}

  /** Some of the matching resources, oldest first, and the number of all of them. */
  record Page(List<ScimResource> items, int total) {}

  Page search(String tenant, Query query);

  Optional<ScimResource> find(String tenant, Kind kind, String id);

  ScimResource create(String tenant, Kind kind, ObjectNode attributes);

  /** Changes the attributes of a resource that exists. No concurrent change is lost. */
  Optional<ScimResource> update(
      String tenant, Kind kind, String id, UnaryOperator<ObjectNode> change);

  /** Returns whether the resource existed. */
  boolean delete(String tenant, Kind kind, String id);
}
