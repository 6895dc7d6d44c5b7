package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.Suppliers;
import io.signalbox.analysis.plan.PlanReview;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintAnalyzer;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.analysis.taint.TaintPolicy;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Gives the taint check and the policy variables one view of own agents and outside ones. */
public final class TaintFacts {

  /** The source of content that the gateway has not seen. */
  private static final String UNKNOWN_SOURCE = "an unknown transcript";

  private static final TaintContext UNKNOWN_CONTEXT =
      new TaintContext(
          List.of(),
          List.of(),
          List.of(
              new ObservedContent(
                  UNKNOWN_SOURCE,
                  ObservedContent.Trust.UNTRUSTED,
                  List.of(),
                  false,
                  TextNode.valueOf(""),
                  NullNode.getInstance())),
          List.of());

  private TaintFacts() {}

  /** Returns the evidence for a call; it is empty unless an agent requested the call. */
  static Optional<TaintEvidence> of(PolicyRequest request) {
    if (request.evidence().isPresent()) {
      return request.evidence();
    }
    var definition = request.definition();
    return request
        .taintContext()
        .flatMap(context -> definition.map(tool -> analyze(context, tool, request.arguments())));
  }

  /** Returns whether the taint rules skip the analysis of an agent's call of a known tool. */
  public static boolean isIgnored(PolicyRequest request) {
    return TaintCheck.resolve(request, request.definition().orElseThrow()).onSteered()
        == TaintPolicy.Action.IGNORE;
  }

  /** Returns an agent's request with the recipients that its tool's directories list. */
  public static PolicyRequest withRecipients(PolicyRequest request, List<String> listed) {
    boolean isCautious =
        request.definition().filter(it -> TaintCheck.resolve(request, it).isCautious()).isPresent();
    Supplier<TaintContext> source = request.taintSource().orElseThrow();
    return request.withTaintSource(
        Suppliers.memoize(() -> source.get().withRecipients(listed, isCautious)));
  }

  /** Returns the request of one of the gateway's own agents with the judgement of its plans. */
  public static PolicyRequest withReview(PolicyRequest request, PlanReview review) {
    TaintContext context = request.taintContext().orElseThrow();
    var evidence = evidence(context, request.definition().orElseThrow(), review.finding());
    return request.withEvidence(evidence.withPlans(review.reports()));
  }

  /**
   * Returns the request with its restored arguments. The agent has read their pseudonyms, so the
   * evidence remains that of the arguments which it wrote.
   */
  public static PolicyRequest withRestored(PolicyRequest written, JsonNode arguments) {
    return arguments.equals(written.arguments())
        ? written
        : of(written).map(written::withEvidence).orElse(written).withArguments(arguments);
  }

  /** Returns the note that a local call gets for its evidence if the tenant has no taint rule. */
  public static Optional<String> toNote(TaintEvidence evidence) {
    var steered = new PolicyCheckResult.Note(TaintCheck.RULE, TaintCheck.describe(evidence));
    return Optional.of(evidence.known() ? steered : TaintCheck.UNANALYSED)
        .filter(it -> !it.text().isEmpty())
        .map(it -> it.rule() + " " + it.text());
  }

  /** Assumes that the agent was asked for nothing and may have read anything. */
  static TaintEvidence assumeWorst(ToolDefinition tool, JsonNode arguments) {
    boolean isHarmless =
        tool.risk() == ToolRisk.READ
            && !tool.trust().outside()
            && analyze(UNKNOWN_CONTEXT, tool, arguments).steered().isEmpty();
    String why = "the gateway has no readable transcript in which a model requested this call";
    var finding = new TaintEvidence.Finding("", List.of(UNKNOWN_SOURCE), why, Optional.empty());
    List<TaintEvidence.Finding> findings = isHarmless ? List.of() : List.of(finding);
    return new TaintEvidence(false, Optional.empty(), !isHarmless, findings, List.of(), List.of());
  }

  private static TaintEvidence analyze(
      TaintContext context, ToolDefinition tool, JsonNode arguments) {
    return evidence(
        context, tool, TaintAnalyzer.analyze(context, new ProposedCall(tool, arguments)));
  }

  private static TaintEvidence evidence(
      TaintContext context, ToolDefinition tool, TaintFinding finding) {
    return new TaintEvidence(
        true,
        Optional.empty(),
        tool.risk() != ToolRisk.READ || tool.trust().outside(),
        finding.steered().stream()
            .map(
                it ->
                    new TaintEvidence.Finding(it.argument(), it.sources(), it.why(), it.passage()))
            .toList(),
        sources(context, it -> it.trust() == ObservedContent.Trust.UNTRUSTED),
        sources(context, ObservedContent::sensitive));
  }

  private static List<String> sources(TaintContext context, Predicate<ObservedContent> filter) {
    return context.contents().stream()
        .filter(filter)
        .map(ObservedContent::source)
        .distinct()
        .toList();
  }
}
