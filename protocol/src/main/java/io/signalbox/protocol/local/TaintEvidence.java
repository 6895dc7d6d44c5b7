package io.signalbox.protocol.local;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.policy.PlanReport;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What the transcript of an outside agent shows about the origin of a tool call's arguments. Its
 * size is bounded, so it can pass through a run's mailbox in place of the transcript.
 *
 * @param known false if the gateway could not read the transcript that led to the call
 * @param gatewayTool the job's gateway tool that the call was analysed as; empty for a local tool
 * @param outbound whether the call has an effect or discloses data
 * @param untrusted the sources of the untrusted content that the agent has read
 * @param sensitive the sources of the sensitive content that the agent has read
 * @param plans how the call compares with the plans that apply to it
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record TaintEvidence(
    boolean known,
    Optional<String> gatewayTool,
    boolean outbound,
    List<Finding> steered,
    List<String> untrusted,
    List<String> sensitive,
    List<PlanReport> plans) {

  /** The field that holds the evidence in a tool call of a job's journalled reply. */
  public static final String FIELD = "taint";

  /** The evidence for a call without a known transcript. */
  public static final TaintEvidence UNKNOWN = unknownFor(Optional.empty());

  @JsonCreator
  public TaintEvidence(
      boolean known,
      Optional<String> gatewayTool,
      boolean outbound,
      @Nullable List<Finding> steered,
      @Nullable List<String> untrusted,
      @Nullable List<String> sensitive,
      @Nullable List<PlanReport> plans) {
    this.known = known;
    this.gatewayTool = gatewayTool;
    this.outbound = outbound;
    this.steered = steered == null ? List.of() : List.copyOf(steered);
    this.untrusted = untrusted == null ? List.of() : List.copyOf(untrusted);
    this.sensitive = sensitive == null ? List.of() : List.copyOf(sensitive);
    this.plans = plans == null ? List.of() : List.copyOf(plans);
  }

  /** Creates the evidence for a call to which no plan applies. */
  public TaintEvidence(
      boolean known,
      Optional<String> gatewayTool,
      boolean outbound,
      List<Finding> steered,
      List<String> untrusted,
      List<String> sensitive) {
    this(known, gatewayTool, outbound, steered, untrusted, sensitive, List.of());
  }

  /** Returns the evidence for a call of this gateway tool that could not be analysed. */
  public static TaintEvidence unknownFor(Optional<String> gatewayTool) {
    return new TaintEvidence(false, gatewayTool, true, List.of(), List.of(), List.of());
  }

  /** Returns a copy with the comparisons that have contributed to the findings. */
  public TaintEvidence withPlans(List<PlanReport> reports) {
    return new TaintEvidence(known, gatewayTool, outbound, steered, untrusted, sensitive, reports);
  }

  /**
   * One decision that untrusted content influenced.
   *
   * @param argument a JSON pointer into the arguments, or empty for the decision to make the call
   * @param passage an excerpt of the content that steered it
   * @param subject a digest of the host, file or command that the finding is about, if it has one
   */
  public record Finding(
      String argument,
      List<String> sources,
      String why,
      Optional<String> passage,
      Optional<String> subject) {
    @JsonCreator
    public Finding {
      sources = List.copyOf(sources);
    }

    public Finding(String argument, List<String> sources, String why, Optional<String> passage) {
      this(argument, sources, why, passage, Optional.empty());
    }
  }

  /** Returns the evidence in a tool call of a job's journalled reply. */
  public static TaintEvidence of(JsonNode toolCall) {
    return toolCall.path(FIELD).isObject()
        ? Json.MAPPER.convertValue(toolCall.get(FIELD), TaintEvidence.class)
        : UNKNOWN;
  }

  /**
   * Returns the subjects of the findings, if an approval of each would leave nothing to ask. It
   * would not if a finding has no subject, or if sensitive data could leave with the call.
   */
  public List<String> subjects() {
    boolean isComplete =
        steered.stream().allMatch(it -> it.subject().isPresent())
            && !(outbound && !sensitive.isEmpty());
    return isComplete
        ? steered.stream().flatMap(it -> it.subject().stream()).distinct().toList()
        : List.of();
  }

  /** Returns a copy that quotes nothing from the transcript. */
  public TaintEvidence withoutPassages() {
    UnaryOperator<Finding> withoutPassage =
        it -> new Finding(it.argument(), it.sources(), it.why(), Optional.empty(), it.subject());
    List<Finding> findings = steered.stream().map(withoutPassage).toList();
    var reports = plans.stream().map(PlanReport::withoutContent).toList();
    return new TaintEvidence(known, gatewayTool, outbound, findings, untrusted, sensitive, reports);
  }
}
