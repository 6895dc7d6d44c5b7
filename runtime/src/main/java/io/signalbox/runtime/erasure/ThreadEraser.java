package io.signalbox.runtime.erasure;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.audit.AuditTrail;
import io.signalbox.protocol.audit.ErasureRequest;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.thread.ThreadErasure;
import io.signalbox.runtime.thread.ThreadErasure.ThreadRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.pattern.Patterns;

/**
 * Erases a thread with its runs. A step that fails is retried, and the work continues if the client
 * stops waiting. Whether the erasure is complete is read from the database at the end.
 */
record ThreadEraser(
    ActorSystem<?> system, Database database, ContentKeyStore keys, RunEraser runs) {

  private static final int MAX_RUNS = 10_000;
  private static final int RUNS_PER_TRANSACTION = 100;
  private static final int MAX_RETRIES = 10;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Erases one run, and adds it to the list {@code erased} or {@code refused} of the result. */
  @FunctionalInterface
  interface RunEraser {
    CompletionStage<Done> erase(ErasureRequest request, RunId run, ObjectNode result);
  }

  /** The entries that one run adds to the result, and whether the thread may lose its content. */
  private record RunOutcome(ObjectNode entries, boolean isRemovable) {}

  CompletionStage<Done> erase(ErasureRequest request, String name, ObjectNode result) {
    return database
        .call(it -> new ThreadErasure(keys, it).find(request.tenant(), name, MAX_RUNS))
        .thenCompose(
            found ->
                found.isEmpty()
                    ? eraseCases(request, List.of("thread:" + name, "thread-name:" + name), result)
                        .thenCompose(
                            _ ->
                                ContentEraser.refuse(
                                    result, "thread", name, "There is no thread " + name + "."))
                    : erase(request, found.get(), result));
  }

  /** Erases the cases that hold runs of the thread which retention has deleted. */
  private CompletionStage<Done> eraseCases(
      ErasureRequest request, List<String> sources, ObjectNode result) {
    SuiteErasure cases =
        new SuiteErasure(
            database,
            request.tenant(),
            new JournalRemover.Requester(request.by(), request.reason()));
    return Blocking.runOnVirtualThread(
        () -> {
          sources.forEach(it -> cases.eraseSource(it, result));
          return Done.getInstance();
        });
  }

  private CompletionStage<Done> erase(
      ErasureRequest request, ThreadErasure.FoundThread thread, ObjectNode result) {
    List<String> removed = new ArrayList<>();
    return ContentEraser.forEachInSequence(
            thread.runs().stream().gather(Gatherers.windowFixed(RUNS_PER_TRANSACTION)).iterator(),
            batch ->
                eraseRuns(request, batch, result)
                    .thenCompose(
                        removable -> {
                          removed.addAll(removable);
                          return removeContent(request, thread.id(), removable);
                        }))
        .thenCompose(
            _ ->
                eraseCases(
                    request,
                    removed.isEmpty() ? List.of() : List.of("thread:" + thread.id()),
                    result))
        .thenCompose(_ -> report(request, thread, !removed.isEmpty(), result));
  }

  /** Returns the ids of the runs whose content may be removed from the thread. */
  private CompletionStage<List<String>> eraseRuns(
      ErasureRequest request, List<ThreadRun> batch, ObjectNode result) {
    List<String> removable = new ArrayList<>();
    return ContentEraser.forEachInSequence(
            batch.iterator(),
            run ->
                retry(() -> eraseRun(request, run))
                    .thenApply(
                        outcome -> {
                          outcome
                              .entries()
                              .forEachEntry(
                                  (list, entries) ->
                                      result.withArray(list).addAll((ArrayNode) entries));
                          if (outcome.isRemovable()) {
                            removable.add(run.id().id());
                          }
                          return Done.getInstance();
                        }))
        .thenApply(_ -> removable);
  }

  private CompletionStage<RunOutcome> eraseRun(ErasureRequest request, ThreadRun run) {
    ObjectNode entries = Json.object();
    return runs.erase(request, run.id(), entries)
        .thenCompose(_ -> mayLoseContent(run, entries.has("erased")))
        .thenApply(may -> new RunOutcome(entries, may));
  }

  /** An ended run that has no key to destroy also loses its content in the thread. */
  private CompletionStage<Boolean> mayLoseContent(ThreadRun run, boolean erased) {
    if (erased || run.isHeld() || run.isIdle()) {
      return CompletableFuture.completedStage(erased || !run.isHeld());
    }
    // The views may not know yet that the run has ended.
    return ClusterSharding.get(system)
        .entityRefFor(RunCommand.KEY, run.id().text())
        .<RunReply>ask(RunCommand.Get::new, TIMEOUT)
        .thenApply(reply -> reply instanceof RunReply.Is it && it.run().status().ended());
  }

  /** The audit entry is written first, because a run without a key records no erasure itself. */
  private CompletionStage<Done> removeContent(
      ErasureRequest request, String thread, List<String> removable) {
    if (removable.isEmpty()) {
      return CompletableFuture.completedStage(Done.getInstance());
    }
    AuditNote note =
        AuditNote.done(request.tenant(), request.by(), "thread.erase", thread)
            .with("reason", request.reason())
            .with("runs", Integer.toString(removable.size()));
    Database.Work<Done> removal =
        connection -> {
          // A hold may have been placed since the thread's runs were listed.
          List<String> free = new ArrayList<>();
          for (String run : removable) {
            if (LegalHoldTable.findCovering(connection, request.tenant(), run).isEmpty()) {
              free.add(run);
            }
          }
          new ThreadErasure(keys, connection).removeContent(request.tenant(), free);
          return Done.getInstance();
        };
    return retry(() -> AuditTrail.of(system).recordAndConfirm(note, TIMEOUT))
        .thenCompose(_ -> retry(() -> database.call(removal)));
  }

  /** Each run that remains was either refused, or is held, or makes the result say {@code more}. */
  private CompletionStage<Done> report(
      ErasureRequest request,
      ThreadErasure.FoundThread thread,
      boolean hasRemoved,
      ObjectNode result) {
    Set<RunId> tried = new HashSet<>();
    thread.runs().forEach(it -> tried.add(it.id()));
    return retry(
            () ->
                database.call(
                    it ->
                        new ThreadErasure(keys, it)
                            .find(request.tenant(), thread.id(), tried.size() + 1)))
        .thenApply(
            rest -> {
              if (rest.stream()
                  .flatMap(it -> it.runs().stream())
                  .anyMatch(it -> !it.isHeld() && !tried.contains(it.id()))) {
                result.put("more", true);
              }
              if (hasRemoved) {
                result
                    .withArray("erased")
                    .addObject()
                    .put("thread", thread.id())
                    .put("complete", rest.isEmpty());
              }
              return Done.getInstance();
            });
  }

  private <T> CompletionStage<T> retry(Callable<CompletionStage<T>> step) {
    return Patterns.retry(step, MAX_RETRIES, RETRY_DELAY, system);
  }
}
