package io.signalbox.http.runs;

import io.signalbox.http.core.Paging;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.precondition.Precondition;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Optional;

/** Deletes a whole workflow. Its methods block, so call them on a virtual thread. */
public record WorkflowRemover(ModuleClients modules, String tenant, String namespace, String name) {
  private static final int PAGE_SIZE = 500;

  /**
   * Deletes the oldest version first, so that the latest definition remains if a run still uses a
   * version.
   */
  public void deleteAllVersions() {
    var stored =
        Paging.pages(this::loadPage, Catalog.Page::nextCursor).flatMap(it -> it.items().stream());
    List<String> versions = stored.map(CatalogResource::version).toList();
    if (versions.isEmpty()) {
      throw ProblemException.notFound("There is no workflow " + namespace + "/" + name + ".")
          .withCode(ErrorCode.WORKFLOW_NOT_FOUND);
    }
    // Only the first deletion is conditional, so that none precedes a 412. A version that is
    // published later is not in the list, and remains.
    delete(versions.getLast());
    ScopedValue.where(Precondition.CURRENT, Precondition.NONE)
        .run(() -> versions.reversed().stream().skip(1).forEach(this::delete));
  }

  private void delete(String version) {
    Blocking.await(modules.catalog().workflows().delete(tenant, namespace, name, version));
  }

  private Catalog.Page loadPage(Optional<String> cursor) {
    var workflows = modules.catalog().workflows();
    return Blocking.await(
        workflows.list(tenant, Optional.of(namespace), Optional.of(name), PAGE_SIZE, cursor));
  }
}
