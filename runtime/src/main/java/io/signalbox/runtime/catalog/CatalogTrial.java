package io.signalbox.runtime.catalog;

import io.signalbox.protocol.catalog.CatalogCommand;
import io.signalbox.protocol.catalog.CatalogReply;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.runtime.crew.CrewDependency;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Executes a catalog command with all of its checks, and rolls its transaction back. */
record CatalogTrial(CatalogService service, List<CatalogResource> staged) {
  private static final Set<String> TOOL_SOURCES = Set.of("mcp-server", "openapi-service");

  /** Returns the reply that the command would get if the staged resources were stored. */
  static CompletionStage<CatalogReply> run(CatalogService real, CatalogCommand.Trial trial) {
    CatalogService rollingBack = real.with(real.database().withoutCommits(), real.guard());
    return new CatalogTrial(rollingBack, trial.staged()).handle(trial.command());
  }

  private CompletionStage<CatalogReply> handle(CatalogCommand command) {
    return switch (command) {
      case CatalogCommand.PutCrew it ->
          new CrewDeployer(service, service::handle, this::offers).put(it);
      case CatalogCommand.Get it ->
          find(it.kind(), it.name())
              .<CompletionStage<CatalogReply>>map(
                  found -> CompletableFuture.completedStage(new CatalogReply.Found(found)))
              .orElseGet(() -> service.handle(it));
      case CatalogCommand.List it -> service.handle(it).thenApply(reply -> addStaged(it, reply));
      default -> service.handle(command);
    };
  }

  private CatalogReply addStaged(CatalogCommand.List command, CatalogReply reply) {
    if (!(reply instanceof CatalogReply.Page page)) {
      return reply;
    }
    Stream<CatalogResource> added =
        staged.stream()
            .filter(it -> command.cursor().isEmpty() && it.kind().equals(command.kind()));
    Stream<CatalogResource> kept =
        page.items().stream().filter(it -> find(it.kind(), it.name()).isEmpty());
    return new CatalogReply.Page(Stream.concat(added, kept).toList(), page.nextCursor());
  }

  private Optional<CatalogResource> find(String kind, String name) {
    return staged.stream().filter(it -> it.kind().equals(kind) && it.name().equals(name)).findAny();
  }

  /** The tools of a staged server are not known yet, so every name with its prefix is accepted. */
  private boolean offers(CrewDependency dependency) {
    return find(dependency.kind(), dependency.name()).isPresent()
        || (dependency.kind().equals("tool")
            && staged.stream()
                .filter(it -> TOOL_SOURCES.contains(it.kind()))
                .map(it -> it.body().path("prefix").asText(it.name() + "."))
                .anyMatch(dependency.name()::startsWith));
  }
}
