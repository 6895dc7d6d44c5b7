package io.signalbox.runtime.catalog;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.storage.Database.Work;
import io.signalbox.runtime.storage.OwnerTable;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Applies the owners of definitions to the catalog requests of one caller.
 *
 * @param owners the owners when the request arrived; a change reads the stored owner again
 */
record OwnerGuard(Principal caller, DefinitionOwners owners) {

  /** MCP clients see agents, workflows and tools with long names under names of these forms. */
  private static final Pattern RESERVED_TOOL =
      Pattern.compile("(agent|workflow|crew)[._].*|.*_[0-9a-f]{8}");

  boolean hides(ResourceId id) {
    return !owners.allowsUse(Visibility.of(caller), id);
  }

  Optional<List<String>> visibleNames(String kind) {
    return owners.namesWith(AccessLevel.METADATA, Visibility.of(caller), kind);
  }

  void requireChangeable(ResourceId id) {
    requireChangeable(id, owners.find(id));
  }

  /** Returns the work that also checks and records the owner, in the same transaction. */
  <T> Work<T> owning(ResourceId id, Work<T> work) {
    if (!DefinitionOwners.KINDS.contains(id.kind())) {
      return work;
    }
    return connection -> {
      OwnerTable table = new OwnerTable(connection, caller.tenant());
      Optional<Ownership> stored = table.lockAndFind(id);
      Optional<Ownership> current = stored.or(() -> owners.find(id));
      requireChangeable(id, current);
      if (current.isEmpty()
          && id.kind().equals(ResourceId.TOOL)
          && !Visibility.of(caller).overseesAll()
          && OpenApiServiceRepository.listImportPrefixes(connection, caller.tenant()).stream()
              .anyMatch(id.name()::startsWith)) {
        throw new RefusalException(DefinitionOwners.nameTaken(id));
      }
      Ownership fresh = Ownership.ofNew(caller);
      // Without separation, the name of a deleted definition is free, as it always was.
      boolean isFree =
          current.isEmpty()
              || (!owners.teams().separated()
                  && !current.get().equals(fresh)
                  && !table.listLive().contains(id));
      Ownership next = isFree ? fresh : current.get();
      if (stored.equals(Optional.of(next))) {
        return work.execute(connection);
      }
      // The checks of the work depend on the owner. A refusal rolls the name back too.
      table.put(id, next);
      T result = work.execute(connection);
      ResourceRepository.incrementRevision(connection, caller.tenant());
      return result;
    };
  }

  /** Returns the work that replaces the owner, if the caller may still change the definition. */
  Work<Ownership> transferring(ResourceId id, Ownership next) {
    return connection -> {
      OwnerTable table = new OwnerTable(connection, caller.tenant());
      Optional<Ownership> current = table.lockAndFind(id).or(() -> owners.find(id));
      requireChangeable(id, current);
      Precondition.current().check(Precondition.OWNER, () -> current.map(Ownership::etag));
      table.put(id, next);
      ResourceRepository.incrementRevision(connection, caller.tenant());
      return next;
    };
  }

  private void requireChangeable(ResourceId id, Optional<Ownership> current) {
    if (!mayChange(id, current)) {
      throw new RefusalException(DefinitionOwners.nameTaken(id));
    }
  }

  private boolean mayChange(ResourceId id, Optional<Ownership> current) {
    Visibility visibility = Visibility.of(caller);
    return current
        .map(it -> visibility.accessToDefinition(it.owner(), it.shared()) == AccessLevel.FULL)
        .orElseGet(() -> visibility.overseesAll() || !capturesCalls(id));
  }

  /** Returns whether a new tool could receive the calls that others mean for another tool. */
  private boolean capturesCalls(ResourceId id) {
    // Models see shop.weather as shop_weather, and a tool that really has that name would win.
    String dotted = id.name().replaceFirst("_", ".");
    ResourceId twin = new ResourceId(ResourceId.TOOL, dotted);
    return id.kind().equals(ResourceId.TOOL)
        && (RESERVED_TOOL.matcher(id.name()).matches()
            || (owners.find(twin).isPresent() && !mayChange(twin, owners.find(twin)))
            || Stream.of(id.name(), dotted)
                .anyMatch(
                    it ->
                        InternalTools.find(it).isPresent()
                            || owners.isGrantedToOthers(caller.owner().team(), it)));
  }
}
