package io.signalbox.http.runs;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.signalbox.http.wire.Call;
import io.signalbox.protocol.view.ViewQuery;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Removes from a page the items in namespaces that the caller may not read. A page can therefore
 * have fewer items than requested and still have a next page.
 */
public final class Narrowed {
  private Narrowed() {}

  public static <T> List<T> byNamespace(Call call, List<T> items, Function<T, String> namespace) {
    return Reach.everywhere(call)
        ? items
        : items.stream().filter(it -> Reach.sees(call, namespace.apply(it))).toList();
  }

  /** Filters by the namespace of each item's run. Items without a known run are removed too. */
  public static <T> CompletionStage<List<T>> byRun(
      Rooms rooms, Call call, List<T> items, Function<T, String> run) {
    if (Reach.everywhere(call) || items.isEmpty()) {
      return completedStage(items);
    }
    List<String> runs = items.stream().map(run).distinct().toList();
    return rooms
        .views()
        .ask(ViewQuery.Reply.Placed.class, to -> new ViewQuery.Places(call.tenant(), runs, to))
        .thenApply(
            placed ->
                items.stream()
                    .filter(
                        it -> {
                          String namespace = placed.namespaces().get(run.apply(it));
                          return namespace != null && Reach.sees(call, namespace);
                        })
                    .toList());
  }
}
