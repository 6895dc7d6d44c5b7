package io.signalbox.http.rest.reference;

import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.reference.ResourceId;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which resources a caller may learn of, by the permissions of their own GET routes.
 *
 * @param sharedKinds the registered kinds that {@code KIND:read} may read; reading any kind that is
 *     not known here is administration
 */
public record ReferenceVisibility(Set<String> sharedKinds) {
  public ReferenceVisibility {
    sharedKinds = Set.copyOf(sharedKinds);
  }

  /** Derives the permissions of the registered kinds from their access rules. */
  public static ReferenceVisibility of(List<ResourceKind<?>> kinds) {
    var readable = kinds.stream().filter(it -> it.identity().access().letsMembersRead());
    return new ReferenceVisibility(readable.map(ResourceKind::name).collect(Collectors.toSet()));
  }

  String permission(ResourceId id) {
    return switch (id.kind()) {
      case ResourceId.WORKFLOW, ResourceId.CREW -> "workflow:read";
      case ResourceId.PERSON -> "admin:people:read";
      case ResourceId.KNOWLEDGE -> "memory:" + MemoryScope.KNOWLEDGE + id.name() + ":read";
      default -> (sharedKinds.contains(id.kind()) ? "" : "admin:") + id.kind() + ":read";
    };
  }

  boolean mayRead(Permissions rights, ResourceId id) {
    String permission = permission(id);
    return switch (id.kind()) {
      case ResourceId.WORKFLOW, ResourceId.CREW ->
          rights.allowsIn(id.namespace().orElseThrow(), permission);
      case ResourceId.AGENT, ResourceId.TOOL, StandingGrant.KIND ->
          rights.allowsInAnyNamespace(permission);
      default -> rights.allowsInAllNamespaces(permission);
    };
  }
}
