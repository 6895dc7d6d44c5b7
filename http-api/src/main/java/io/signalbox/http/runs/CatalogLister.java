package io.signalbox.http.runs;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.Paging;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Lists the deployed resources of one kind that a caller may use, up to 5,000. */
public record CatalogLister(ModuleClients modules, ApiCall call) {
  private static final int PAGE_SIZE = 500;
  private static final int MAX_PAGES = 10;

  /** Lists the resources of a kind, and blocks. For workflows it returns the newest versions. */
  public List<CatalogResource> listAll(String kind) {
    var pages = Paging.pages(it -> Blocking.await(page(kind, it)), Catalog.Page::nextCursor);
    return pages.limit(MAX_PAGES).flatMap(it -> it.items().stream()).toList();
  }

  private CompletionStage<Catalog.Page> page(String kind, Optional<String> cursor) {
    Catalog catalog = modules.catalogFor(call);
    return kind.equals("workflow")
        ? catalog
            .workflows()
            .list(call.tenant(), Optional.empty(), Optional.empty(), PAGE_SIZE, cursor)
        : catalog.list(call.tenant(), kind, PAGE_SIZE, cursor);
  }
}
