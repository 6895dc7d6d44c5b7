package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.local.LocalCallReport;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.thread.ModelCallRecorder;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.protocol.transcript.PlannerModel;
import io.signalbox.protocol.transcript.TranscriptAnalyzer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Adds taint evidence to the tool calls in a model call's outcome. Only the evidence reaches the
 * run, and not the transcript.
 */
final class ReplyTaintReporter {

  private final ModelCallContext context;
  private final Supplier<TranscriptAnalyzer.Analysis> analysis;
  private final PlannerModel planner;
  private final ClientRequest unredacted;

  ReplyTaintReporter(
      ModelCallContext context,
      ClientRequest unredacted,
      TranscriptAnalyzer analyzer,
      ThreadStore threads,
      PlannerModel planner) {
    this.context = context;
    this.planner = planner;
    this.unredacted = unredacted;
    this.analysis = Suppliers.memoize(() -> analyzer.begin(subject(threads)));
  }

  private TranscriptAnalyzer.Subject subject(ThreadStore threads) {
    String caller = context.origin().startedBy();
    return new TranscriptAnalyzer.Subject(
        context.tenant(),
        caller,
        context.request(),
        context.job(),
        id ->
            threads
                .findByClientId(context.tenant(), context.origin().owner(), id)
                .flatMap(ReplyTaintReporter::content),
        planner,
        new TranscriptAnalyzer.ClientHistory(
            unredacted,
            ids -> threads.findUnknownClientIds(context.tenant(), context.origin().owner(), ids)));
  }

  /**
   * Returns the ids with which the reply is recorded as trusted. A provider's own tools and sources
   * are untrusted.
   *
   * @param delivered returns the reply as the client gets it
   */
  List<String> trustedReplyIds(ModelReply reply, Supplier<ModelReply> delivered) {
    if (!context.hasClient()
        || context.request().body().span(ModelApi.TOOLS_FIELD).isEmpty()
        || reply.text().isBlank()
        || !reply.citations().isEmpty()
        || reply.blocksOf(ContentBlock.Native.class).findAny().isPresent()) {
      return List.of();
    }
    var texts = delivered.get().blocksOf(ContentBlock.Text.class).map(ContentBlock.Text::text);
    return analysis.get().trustedReplyIds(texts.toList());
  }

  private static Optional<EarlierExchange> content(ThreadStore.PastCall past) {
    return past.request()
        .flatMap(request -> past.response().map(it -> new EarlierExchange(request.body(), it)));
  }

  /**
   * Returns the outcome with evidence for its local calls and for a job's gateway tools.
   *
   * @param asWritten undoes the restoring of pseudonyms, because the transcript is redacted
   */
  Outcome addTo(
      Outcome outcome,
      ModelReply reply,
      UnaryOperator<LocalToolCall> asWritten,
      ModelCallRecorder recorder) {
    if (!context.hasClient()
        || !(outcome instanceof Outcome.Succeeded ok)
        || !(ok.result() instanceof ObjectNode result)) {
      return outcome;
    }
    Optional<LocalCallReport> report = LocalCallReport.find(result);
    List<LocalToolCall> local = report.map(LocalCallReport::calls).orElse(List.of());
    JsonNode jobCalls = result.at(ChatFormat.MESSAGE_POINTER).path("tool_calls");
    List<LocalToolCall> all = new ArrayList<>(local);
    List<Integer> positions = jobCalls.valueStream().map(it -> positionOf(it, all)).toList();
    if (all.isEmpty()) {
      return outcome;
    }
    List<LocalToolCall> written = all.stream().map(asWritten).toList();
    Runnable addEvidence =
        () -> {
          List<TaintEvidence> evidence = evidenceFor(written, reply);
          for (int i = 0; i < positions.size(); i++) {
            TaintEvidence it = evidence.get(positions.get(i));
            boolean hasFailed = !it.known() && all.get(positions.get(i)).defect().isEmpty();
            if (it.gatewayTool().isPresent() || hasFailed) {
              ((ObjectNode) jobCalls.get(i)).set(TaintEvidence.FIELD, Json.tree(it));
            }
          }
          JsonNode reported = result.path(LocalCallReport.FIELD).path("calls");
          for (int i = 0; i < local.size(); i++) {
            ((ObjectNode) reported.get(i)).set(TaintEvidence.FIELD, Json.tree(evidence.get(i)));
          }
        };
    if (written.equals(local) && hasReadOnlyStoredRequest(reply)) {
      recorder.analyze(local, addEvidence);
    } else {
      addEvidence.run();
    }
    return outcome;
  }

  private boolean hasReadOnlyStoredRequest(ModelReply reply) {
    return context.reference().filter(ModelCallReference::keepResponse).isPresent()
        && context.request().equals(unredacted)
        && reply.blocksOf(ContentBlock.Native.class).findAny().isEmpty()
        && (unredacted.api() != ModelApi.RESPONSES
            || ResponsesHistory.referencedIds(unredacted.body()).isEmpty());
  }

  /** Finds a job's tool call among the calls to analyse, and adds it if it is not there. */
  private static int positionOf(JsonNode jobCall, List<LocalToolCall> calls) {
    String name = jobCall.at("/function/name").asText();
    String arguments = jobCall.at("/function/arguments").asText();
    LocalToolCall call = LocalToolCall.parse(jobCall.path("id").asText(), name, arguments);
    for (int i = 0; i < calls.size(); i++) {
      if (calls.get(i).name().equals(call.name())
          && calls.get(i).arguments().equals(call.arguments())) {
        return i;
      }
    }
    calls.add(call);
    return calls.size() - 1;
  }

  private List<TaintEvidence> evidenceFor(List<LocalToolCall> calls, ModelReply reply) {
    List<JsonNode> providerContent =
        reply.blocksOf(ContentBlock.Native.class).map(ContentBlock.Native::value).toList();
    List<TaintEvidence> evidence = analysis.get().evidenceFor(calls, providerContent);
    // A passage is content, which the journal must not hold if only metadata may be stored.
    return context.reference().filter(ModelCallReference::keepResponse).isPresent()
        ? evidence
        : evidence.stream().map(TaintEvidence::withoutPassages).toList();
  }
}
