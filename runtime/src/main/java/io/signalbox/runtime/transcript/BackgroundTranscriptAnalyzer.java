package io.signalbox.runtime.transcript;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import io.signalbox.runtime.catalog.TenantRules;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares each transcript while its provider is answering. The work runs in the {@link
 * ComputePool}.
 */
public final class BackgroundTranscriptAnalyzer implements TranscriptAnalyzer {

  private static final Logger LOG = LoggerFactory.getLogger(BackgroundTranscriptAnalyzer.class);

  /**
   * The longest time that a reply waits for its transcript. The work goes on and fills the cache.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final Duration MAX_WORK_TIME = Duration.ofMinutes(2);

  private final Function<String, CompletionStage<TenantRules>> rules;

  /** Response ids belong to one database, and a process can run several gateways. */
  private final UUID node = UUID.randomUUID();

  /** Creates the analyzer of one node. */
  public BackgroundTranscriptAnalyzer(Function<String, CompletionStage<TenantRules>> rules) {
    this.rules = rules;
  }

  @Override
  public Analysis begin(Subject subject) {
    CompletableFuture<PreparedTranscript> preparation =
        ComputePool.SHARED.submit(subject.tenant(), MAX_WORK_TIME, () -> prepare(subject));
    return new Analysis() {
      @Override
      public List<TaintEvidence> evidenceFor(
          List<LocalToolCall> calls, List<JsonNode> providerContent) {
        if (calls.isEmpty()) {
          preparation.cancel(false);
          return List.of();
        }
        return attempt(
                () -> analyze(subject.tenant(), await(preparation).with(providerContent), calls))
            .orElseGet(() -> Collections.nCopies(calls.size(), TaintEvidence.UNKNOWN));
      }

      @Override
      public List<String> trustedReplyIds(List<String> texts) {
        Callable<List<String>> find =
            () ->
                EarlierReplies.areRecorded(subject, await(rules.apply(subject.tenant())))
                    ? await(preparation).trustedReplyIds(texts)
                    : List.of();
        return attempt(find).orElse(List.of());
      }
    };
  }

  private PreparedTranscript prepare(Subject subject) {
    YieldPoint.beforeBlocking();
    TenantRules current = Blocking.await(rules.apply(subject.tenant()));
    YieldPoint.pass();
    return PreparedTranscript.of(
        subject, current, AnalysisCache.scopedTo(subject.tenant(), node + subject.caller()));
  }

  private static List<TaintEvidence> analyze(
      String tenant, PreparedTranscript transcript, List<LocalToolCall> calls)
      throws TimeoutException {
    transcript.loadPlans(calls);
    Function<LocalToolCall, TaintEvidence> analyze =
        it -> {
          YieldPoint.pass();
          return transcript.evidenceFor(it);
        };
    return ComputePool.SHARED.call(tenant, TIMEOUT, () -> calls.stream().map(analyze).toList());
  }

  private static <T> T await(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static <T> Optional<T> attempt(Callable<T> work) {
    try {
      return Optional.of(work.call());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (TimeoutException _) {
      LOG.warn(
          "A transcript was not read within {} s, so it counts as unknown.", TIMEOUT.toSeconds());
    } catch (Exception | StackOverflowError e) {
      if (!(e.getCause() instanceof RefusalException)) {
        LOG.error("The analysis of a transcript failed, so it counts as unknown.", e);
      }
    }
    return Optional.empty();
  }
}
