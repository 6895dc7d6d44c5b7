package io.signalbox.http.runs;

import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists a tenant's deployed resources of one kind, up to 5,000. */
public record Listing(Rooms rooms, String tenant) {
  private static final int PAGE = 500;
  private static final int PAGES = 10;

  /** Lists the resources of a kind. For workflows it returns the newest versions. */
  public CompletionStage<List<Resource>> all(String kind) {
    return more(kind, Optional.empty(), new ArrayList<>(), 1);
  }

  private CompletionStage<List<Resource>> more(
      String kind, Optional<String> cursor, List<Resource> found, int page) {
    return rooms
        .catalog()
        .ask(
            CatalogReply.Page.class,
            to ->
                kind.equals("workflow")
                    ? new CatalogCommand.ListWorkflows(
                        tenant, Optional.empty(), Optional.empty(), PAGE, cursor, to)
                    : new CatalogCommand.List(tenant, kind, PAGE, cursor, to))
        .thenCompose(
            it -> {
              found.addAll(it.items());
              return it.nextCursor().isPresent() && page < PAGES
                  ? more(kind, it.nextCursor(), found, page + 1)
                  : CompletableFuture.completedStage(found);
            });
  }
}
