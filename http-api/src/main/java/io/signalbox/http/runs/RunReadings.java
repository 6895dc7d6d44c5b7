package io.signalbox.http.runs;

import io.signalbox.http.core.ApiCall;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Records the readings of a response that quotes many runs, such as a page of the audit log. Each
 * person gets one record, whatever the number of their runs.
 */
public record RunReadings(ModuleClients modules, ApiCall call) {

  /** Returns the value once the readings of the runs that it quotes are stored. */
  public <T> CompletionStage<T> record(Stream<String> runs, T value) {
    List<String> ids = runs.distinct().toList();
    if (ids.isEmpty() || !call.caller().membership().separated()) {
      return CompletableFuture.completedStage(value);
    }
    var listed = modules.views().findNamespaces(call.tenant(), ids);
    return listed.thenCompose(
        found -> {
          var owners = found.owners().values();
          owners.forEach(it -> call.noteReading(it, "excerpts", call.endpoint().pattern()));
          return call.readings().whenStored(value);
        });
  }
}
