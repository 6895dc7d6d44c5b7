package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.thread.CallLogBarrier;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;

/**
 * Erases the selected runs with their descendants, sessions and threads, one at a time. Each
 * records who requested the erasure and why, and the journal reader then destroys its key. A
 * request is idempotent, and repeating it continues where it stopped.
 */
public final class ContentEraser {
  private static final int MAX_RUNS = 100;
  private static final CompletionStage<Done> DONE =
      CompletableFuture.completedStage(Done.getInstance());
  private final RunContentEraser runs;
  private final Database database;
  private final ContentKeyStore keys;
  private final ThreadEraser threads;
  private final ExtensionEraser extensions;

  public ContentEraser(
      ActorSystem<?> system, Database database, ContentKeyStore keys, ExtensionEraser extensions) {
    this.extensions = extensions;
    this.runs =
        new RunContentEraser(
            ClusterSharding.get(system),
            database,
            keys,
            new JournalRemover(system, database, keys));
    this.database = database;
    this.keys = keys;
    this.threads = new ThreadEraser(system, database, keys, this::eraseRun);
  }

  /**
   * Erases the selected content. The result lists what was erased, what was refused and why, and
   * whether more runs match.
   */
  public CompletionStage<JsonNode> erase(ErasureRequest request) {
    ObjectNode result = Json.object();
    result.putArray("erased");
    result.putArray("refused");
    return onVirtualThread(() -> CallLogBarrier.await(database))
        .thenCompose(
            _ -> database.call(it -> new ErasureTargetFinder(keys, it).runs(request, MAX_RUNS)))
        .thenCompose(
            found -> {
              result.put("more", found.size() > MAX_RUNS);
              return forEachInSequence(
                  found.stream().limit(MAX_RUNS).iterator(), run -> eraseRun(request, run, result));
            })
        .thenCompose(
            _ ->
                forEachInSequence(
                    request.session().stream().iterator(),
                    session -> eraseSession(request, session, result)))
        .thenCompose(
            _ ->
                forEachInSequence(
                    request.thread().stream().iterator(),
                    thread -> threads.erase(request, thread, result)))
        .thenCompose(_ -> onVirtualThread(() -> eraseCasesWithoutRuns(request, result)))
        .thenCompose(_ -> onVirtualThread(() -> extensions.erase(request, result)))
        .thenApply(_ -> result);
  }

  /**
   * Finds the cases that no selected run leads to, such as those whose runs retention has deleted.
   */
  private void eraseCasesWithoutRuns(ErasureRequest request, ObjectNode result) {
    SuiteErasure cases = new SuiteErasure(database, request.tenant(), requester(request));
    if (!request.labels().isEmpty()) {
      cases.erase(it -> it.eraseByLabels(request.labels()), result);
    }
    request.value().ifPresent(value -> cases.eraseValue(keys, value, result));
  }

  /** An asynchronous step that is applied to each item. */
  interface Step<T> {
    CompletionStage<Done> apply(T item);
  }

  static <T> CompletionStage<Done> forEachInSequence(Iterator<T> items, Step<T> step) {
    return items.hasNext()
        ? step.apply(items.next()).thenCompose(_ -> forEachInSequence(items, step))
        : DONE;
  }

  private CompletionStage<Done> eraseRun(ErasureRequest request, RunId run, ObjectNode result) {
    return onVirtualThread(() -> runs.erase(run, requester(request), result));
  }

  private CompletionStage<Done> eraseSession(
      ErasureRequest request, SessionId session, ObjectNode result) {
    return onVirtualThread(() -> runs.eraseSession(session, requester(request), result));
  }

  private static JournalRemover.Requester requester(ErasureRequest request) {
    return new JournalRemover.Requester(request.by(), request.reason());
  }

  private static CompletionStage<Done> onVirtualThread(Runnable step) {
    return Blocking.runOnVirtualThread(
        () -> {
          step.run();
          return Done.getInstance();
        });
  }

  static CompletionStage<Done> refuse(ObjectNode result, String kind, String name, String reason) {
    result.withArray("refused").addObject().put(kind, name).put("why", reason);
    return DONE;
  }
}
