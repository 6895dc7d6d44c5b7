package io.signalbox.protocol.transcript;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Finds out from an outside agent's transcript whether untrusted content steered the tool calls of
 * a reply. The executor of the model call uses it, so that the transcript never reaches the run.
 */
@FunctionalInterface
public interface TranscriptAnalyzer {

  /** Knows no transcript. */
  TranscriptAnalyzer NONE =
      _ -> (calls, _) -> calls.stream().map(_ -> TaintEvidence.UNKNOWN).toList();

  /** Returns at once. The transcript is read only when the analysis is asked something. */
  Analysis begin(Subject subject);

  /**
   * A model call whose reply is to be analysed.
   *
   * @param job absent for a call outside a job
   * @param earlierResponses finds the caller's own call by an id of the Responses API; it blocks
   * @param planner states plans at the expense of the caller
   */
  record Subject(
      String tenant,
      String caller,
      ClientRequest request,
      Optional<JobFacts> job,
      Function<String, Optional<EarlierExchange>> earlierResponses,
      PlannerModel planner,
      ClientHistory history) {}

  /**
   * Connects a transcript with what the gateway has seen of its client.
   *
   * @param unredacted the request as the client sent it
   * @param findUnknown returns those {@link Analysis#trustedReplyIds ids} that no reply to the same
   *     owner was recorded with; it blocks
   */
  record ClientHistory(ClientRequest unredacted, UnaryOperator<List<String>> findUnknown) {}

  /**
   * What a job knows beyond the transcript.
   *
   * @param task the task that the job was opened with, which is then the only trusted text
   * @param trustedCalls the job's completed calls of gateway tools that have trusted results
   * @param caller the sender of the request; absent if a node of an earlier version has the job
   */
  record JobFacts(
      Optional<String> task, List<ModelToolCall> trustedCalls, Optional<Caller> caller) {
    /** The field of the executor's arguments that holds the facts. */
    public static final String FIELD = "jobFacts";

    /** The field of a job's input that holds its task. */
    public static final String TASK = "task";

    public JobFacts {
      trustedCalls = List.copyOf(trustedCalls);
    }
  }

  /** The analysis of one transcript. */
  @FunctionalInterface
  interface Analysis {
    /**
     * Returns the evidence for each call, in order. It blocks for a bounded time and never throws:
     * a failure leads to evidence that is not {@link TaintEvidence#known}.
     *
     * @param providerContent what the provider's own tools, such as a web search, added to the
     *     reply
     */
    List<TaintEvidence> evidenceFor(List<LocalToolCall> calls, List<JsonNode> providerContent);

    /**
     * Returns the ids by which later transcripts show that a reply with these texts is trusted.
     * There are none if the model had read anything untrusted. It blocks for a bounded time and
     * never throws.
     */
    default List<String> trustedReplyIds(List<String> texts) {
      return List.of();
    }
  }

  /** Returns an analyzer for a module that starts before the real one exists. */
  static TranscriptAnalyzer deferred(CompletionStage<TranscriptAnalyzer> analyzer) {
    return subject -> analyzer.toCompletableFuture().getNow(NONE).begin(subject);
  }
}
