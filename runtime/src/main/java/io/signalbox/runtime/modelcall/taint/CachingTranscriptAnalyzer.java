package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Analyses the calls that a reply makes, in the {@link ComputePool}. A caller's messages, tools and
 * results are parsed once, when a call first needs them.
 */
public final class CachingTranscriptAnalyzer implements TranscriptAnalyzer {

  private static final Logger LOG = LoggerFactory.getLogger(CachingTranscriptAnalyzer.class);

  /** The longest time for one step. The cache keeps what was parsed until then. */
  public static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final TranscriptAnalyzer WITHOUT_RULES =
      new CachingTranscriptAnalyzer(
          _ -> CompletableFuture.completedFuture(new TenantRules(0, Map.of(), Map.of())), false);

  private final Function<String, CompletionStage<TenantRules>> rules;
  private final boolean needsPassages;

  /** Response ids belong to one database, and a process can run several gateways. */
  private final UUID node = UUID.randomUUID();

  /** Creates the analyzer of one node. */
  public CachingTranscriptAnalyzer(Function<String, CompletionStage<TenantRules>> rules) {
    this(rules, true);
  }

  private CachingTranscriptAnalyzer(
      Function<String, CompletionStage<TenantRules>> rules, boolean needsPassages) {
    this.rules = rules;
    this.needsPassages = needsPassages;
  }

  @Override
  public Analysis begin(Subject subject) {
    return new ReplyAnalyzer(subject);
  }

  /**
   * Returns the evidence for calls outside a job, as a tenant without taint rules gets it. It reads
   * nothing but the request, which must not refer to earlier responses. A finding may lack its
   * passage, because no approver sees it.
   */
  public static List<TaintEvidence> analyzeWithoutRules(
      CallStart start, ClientRequest request, List<LocalToolCall> calls) {
    var subject =
        new Subject(
            start.run().tenant(),
            start.caller().id(),
            request,
            Optional.empty(),
            _ -> Optional.empty(),
            (_, _) -> new Outcome.Unknown("No rule asks for a plan."),
            new ClientHistory(request, ids -> ids));
    return WITHOUT_RULES.begin(subject).evidenceFor(calls, List.of());
  }

  /** The analysis of one model call, which one thread uses at a time. */
  private final class ReplyAnalyzer implements Analysis {
    private final Subject subject;
    private final Supplier<TenantRules> currentRules;
    private final Supplier<PreparedTranscript> transcript;

    ReplyAnalyzer(Subject subject) {
      this.subject = subject;
      var cache = AnalysisCache.scopedTo(subject.tenant(), subject.caller());
      CompletionStage<TenantRules> loaded = rules.apply(subject.tenant());
      this.currentRules = () -> Blocking.await(loaded);
      this.transcript =
          Suppliers.memoize(
              () ->
                  new PreparedTranscript(
                      subject,
                      currentRules.get(),
                      new TranscriptReader(subject, node, cache),
                      cache));
    }

    @Override
    public List<TaintEvidence> evidenceFor(
        List<LocalToolCall> calls, List<JsonNode> providerContent) {
      return attempt(() -> analyze(calls, providerContent))
          .orElseGet(() -> Collections.nCopies(calls.size(), TaintEvidence.UNKNOWN));
    }

    private List<TaintEvidence> analyze(List<LocalToolCall> calls, List<JsonNode> providerContent)
        throws TimeoutException {
      var reply = Suppliers.memoize(() -> transcript.get().forReply(providerContent));
      if (currentRules.get().taint().hasPlans()) {
        compute(reply).loadPlans(calls);
      }
      return compute(
          () -> calls.stream().map(it -> reply.get().evidenceFor(it, needsPassages)).toList());
    }

    @Override
    public List<String> trustedReplyIds(List<String> texts) {
      Callable<List<String>> find =
          () ->
              EarlierReplies.areRecorded(subject, currentRules.get())
                  ? compute(() -> transcript.get().trustedReplyIds(texts))
                  : List.of();
      return attempt(find).orElse(List.of());
    }

    private <T> T compute(Supplier<T> work) throws TimeoutException {
      return ComputePool.SHARED.call(subject.tenant(), TIMEOUT, work::get);
    }
  }

  private static <T> Optional<T> attempt(Callable<T> work) {
    try {
      return Optional.of(work.call());
    } catch (RefusalException | CancellationException _) {
      // The transcript is not available, or the node is stopping.
    } catch (TimeoutException _) {
      LOG.warn(
          "A transcript was not read within {} s, so it counts as unknown.", TIMEOUT.toSeconds());
    } catch (Exception | StackOverflowError e) {
      LOG.error("The analysis of a transcript failed, so it counts as unknown.", e);
    }
    return Optional.empty();
  }
}
