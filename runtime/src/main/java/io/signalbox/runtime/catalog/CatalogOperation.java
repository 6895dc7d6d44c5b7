package io.signalbox.runtime.catalog;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.CatalogPropagation;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Database.Work;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The setting of one request to the catalog. Its transactions block, so they belong on a virtual
 * thread. A refusal is a {@link RefusalException}, which rolls its transaction back.
 *
 * @param database rolls every transaction back in a trial
 * @param guard present if the request is made for a caller
 * @param entry the audit entry that each change commits
 * @param precondition is the current one within each change
 */
record CatalogOperation(
    NodeCatalog node,
    Database database,
    Optional<OwnerGuard> guard,
    AuditOutbox.ChangeEntry entry,
    Precondition precondition) {
  /** Returns the operation for a step that only prepares the request's change. */
  CatalogOperation withoutEntry() {
    return new CatalogOperation(node, database, guard, AuditOutbox.ChangeEntry.NONE, precondition);
  }

  /** Returns whether a definition does not exist for the caller. */
  boolean hides(ResourceId id) {
    return guard.filter(it -> it.hides(id)).isPresent();
  }

  void requireVisible(String kind, String name) {
    if (hides(new ResourceId(kind, name))) {
      throw ResourceRepository.missing(kind, name);
    }
  }

  Optional<List<String>> visibleNames(String kind) {
    return guard.flatMap(it -> it.visibleNames(kind));
  }

  /** Refuses a change early, before its checks can reveal something about the stored definition. */
  void requireChangeable(ResourceId id) {
    guard.ifPresent(it -> it.requireChangeable(id));
  }

  <T> T transaction(Work<T> work) {
    return Blocking.join(database.call(work));
  }

  /** Applies a change to a definition, and checks and records its owner in the same transaction. */
  <T> T change(String tenant, ResourceId id, Work<T> work) {
    return change(tenant, guard.map(it -> it.owning(id, work)).orElse(work));
  }

  /** Applies a change, and returns when it is visible on every node. */
  <T> T change(String tenant, Work<T> work) {
    T result =
        transaction(
            entry.addTo(
                connection -> {
                  T done =
                      ScopedValue.where(Precondition.CURRENT, precondition)
                          .call(() -> work.execute(connection));
                  if (guard.isPresent() && done instanceof Catalog.Saved saved) {
                    CredentialUseTable.recordAuthor(
                        connection, guard.get().caller(), saved.resource());
                  }
                  return done;
                }));
    if (database.commits()) {
      // If this read fails, the change is still stored and the next refresh finds it.
      CompletionStage<T> read = node.catalogs.read(tenant).handle((_, _) -> result);
      node.catalogs.announcer.ifPresent(it -> it.announce(tenant));
      CatalogPropagation.await();
      return Blocking.join(read);
    }
    return result;
  }

  /** Refuses a definition of this kind if it has errors. */
  static void requireValid(String kind, List<ValidationError> errors) {
    if (!errors.isEmpty()) {
      throw invalid(kind, errors);
    }
  }

  static RefusalException invalid(String kind, List<ValidationError> errors) {
    String count = errors.size() == 1 ? "one error" : errors.size() + " errors";
    return new RefusalException(new Refusal.Invalid("The " + kind + " has " + count + ".", errors));
  }
}
