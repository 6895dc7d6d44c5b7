package io.signalbox.runtime.transcript;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.runtime.catalog.TenantRules;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares each transcript while its provider is answering. The work runs on platform threads,
 * because parsing on a virtual thread would occupy a carrier that streams need.
 */
public final class BackgroundTranscriptAnalyzer implements TranscriptAnalyzer {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTranscriptAnalyzer.class);

  /**
   * The longest time that a reply waits for its transcript. The work goes on and fills the cache.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final int MAX_QUEUED = 256;
  private static final int HEAP_FRACTION = 8;

  private final Function<String, CompletionStage<TenantRules>> rules;
  private final AnalysisCache cache =
      AnalysisCache.withCapacity(Runtime.getRuntime().maxMemory() / HEAP_FRACTION);
  private final ThreadPoolExecutor workers;

  /** Creates the analyzer of one node. Its threads end when they are idle. */
  public BackgroundTranscriptAnalyzer(Function<String, CompletionStage<TenantRules>> rules) {
    this.rules = rules;
    int threads = Math.max(4, Runtime.getRuntime().availableProcessors());
    // A preparation that finds no thread is done by its own call, if the reply turns out to need
    // it.
    workers =
        new ThreadPoolExecutor(
            threads,
            threads,
            30,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(MAX_QUEUED),
            Thread.ofPlatform().daemon().name("signalbox-transcript-", 1).factory(),
            new ThreadPoolExecutor.DiscardPolicy());
    workers.allowCoreThreadTimeOut(true);
  }

  @Override
  public Analysis begin(Subject subject) {
    FutureTask<PreparedTranscript> preparation =
        new FutureTask<>(
            () ->
                PreparedTranscript.of(
                    subject,
                    Blocking.await(rules.apply(subject.tenant())),
                    cache.scopedTo(subject.tenant(), subject.caller())));
    workers.execute(preparation);
    return (calls, providerContent) -> {
      if (calls.isEmpty()) {
        workers.remove(preparation);
        return List.of();
      }
      return evidenceFor(preparation, calls, providerContent)
          .orElseGet(() -> Collections.nCopies(calls.size(), TaintEvidence.UNKNOWN));
    };
  }

  private static Optional<List<TaintEvidence>> evidenceFor(
      FutureTask<PreparedTranscript> preparation,
      List<LocalToolCall> calls,
      List<JsonNode> providerContent) {
    try {
      // This does nothing if a worker has begun.
      preparation.run();
      PreparedTranscript transcript =
          preparation.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).with(providerContent);
      transcript.loadPlans(calls);
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      return Optional.of(
          calls.stream()
              .map(
                  it ->
                      System.nanoTime() < deadline
                          ? transcript.evidenceFor(it)
                          : TaintEvidence.UNKNOWN)
              .toList());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException _) {
      LOG.warn(
          "A transcript was not read within {} s, so it counts as unknown.", TIMEOUT.toSeconds());
    } catch (ExecutionException | RuntimeException | StackOverflowError e) {
      if (!(e.getCause() instanceof RefusalException)) {
        LOG.error("The analysis of a transcript failed, so it counts as unknown.", e);
      }
    }
    return Optional.empty();
  }
}
