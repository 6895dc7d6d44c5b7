package io.signalbox.engine.policy;

import io.signalbox.analysis.taint.ContentTrust;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.policy.TaintAdvice;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the declaration that would end a taint hold. Any untrusted content can cause a hold, so it
 * names every untrusted tool that the agent has read, and not only the source of a finding. All
 * methods are pure.
 */
record TaintAdvisor(PolicyRequest request, TaintEvidence evidence) {
  /** A client names its own tools, so only a whole name that is one word in a shell is accepted. */
  private static final Pattern TOOL_SOURCE =
      Pattern.compile(
          "(?:description of )?tool (\\w[\\w.:/-]{0,127})(?<!\\.{3})(?: \\([\\w ]+\\))?");

  private static final Set<String> DECLARABLE_KINDS = Set.of("http", "sql", "a2a", "openapi");

  /** Returns the advice for a hold under this rule. */
  TaintAdvice advise(String rule) {
    if (!evidence.known()) {
      return withoutTrust("the gateway could not read a model request that led to the call", rule);
    }
    if (rule.equals(TaintCheck.RULE)
        && evidence.steered().stream().allMatch(it -> it.subject().isPresent())) {
      // Outsiders can write to what a coding agent reads, so trust is the wrong remedy.
      return TaintAdvice.of(
          "A harmless command passes once a taint rule lists it in `routineCommands`. A host or a protected file passes once the user's message names it.");
    }
    if (evidence.steered().stream().anyMatch(TaintAdvisor::showsPlantedOrder)) {
      return TaintAdvice.of(
          "The passage gives the agent an order, as an attack would. Do not trust the tool that it came from.");
    }
    List<String> tools =
        Stream.concat(evidence.untrusted().stream(), sourcesOfFindings())
            .flatMap(it -> findUndeclared(it).stream())
            .distinct()
            .sorted()
            .toList();
    if (tools.isEmpty()) {
      return adviseWithoutTool(rule);
    }
    var advice =
        TaintAdvice.toTrust(
            tools.stream().filter(it -> !isLocal(it)).toList(),
            tools.stream().filter(this::isLocal).toList());
    if (sourcesOfFindings().anyMatch(it -> it.startsWith("description of tool "))) {
      advice =
          advice.followedBy("Read the tools' descriptions first, because they become trusted too.");
    }
    return advice.followedBy(
        hasOtherSources()
            ? "The agent has also read other untrusted content, which can still cause a hold."
            : "This ends such holds in new conversations.");
  }

  private static boolean showsPlantedOrder(TaintEvidence.Finding finding) {
    return finding.sources().stream().anyMatch(TOOL_SOURCE.asMatchPredicate())
        && finding.passage().filter(it -> ContentTrust.hasForeignOrders(Json.tree(it))).isPresent();
  }

  /** A reply does not record which content made it untrusted, so the possible kinds are named. */
  private TaintAdvice adviseWithoutTool(String rule) {
    boolean isRelayed =
        Stream.concat(evidence.untrusted().stream(), sourcesOfFindings())
            .anyMatch(Set.of(ObservedContent.OWN_WORDS, ObservedContent.EARLIER_MESSAGE)::contains);
    return isRelayed
        ? TaintAdvice.of(
            "The untrusted content is an earlier message or reply. A reply is untrusted once its author, who can be another agent, has read untrusted content. Check the tools that the agents of this conversation have called. If outsiders cannot write to a tool's results, an administrator can declare that with `signalbox tools trust NAME`, which counts in new conversations. Also look for pasted text (also after a colon and an empty line), a message's `data` or attachment, a memory, a topic from an event, or a greeting that the app wrote.")
        : withoutTrust("the untrusted content does not come from an undeclared tool", rule);
  }

  /** The agent's replies and its later lookups are doubted only because of what it read before. */
  private boolean hasOtherSources() {
    Stream<String> ofFindings =
        sourcesOfFindings().filter(it -> !TOOL_SOURCE.matcher(it).matches());
    return Stream.concat(evidence.untrusted().stream(), ofFindings)
        .anyMatch(it -> !it.equals(ObservedContent.OWN_WORDS) && findUndeclared(it).isEmpty());
  }

  private Stream<String> sourcesOfFindings() {
    return evidence.steered().stream().flatMap(it -> it.sources().stream());
  }

  private static TaintAdvice withoutTrust(String cause, String rule) {
    return TaintAdvice.of(
        "Trusting a tool would not end this hold, because %s. `%s: allow` in every taint rule for this call would end the hold, but it lets attacks pass too."
            .formatted(cause, rule.equals(TaintCheck.RULE) ? "onSteered" : "ruleOfTwo"));
  }

  /** Returns the tool behind a source, if it could be declared trusted and is not yet. */
  private Optional<String> findUndeclared(String source) {
    return Optional.of(TOOL_SOURCE.matcher(source))
        .filter(Matcher::matches)
        .map(it -> it.group(1))
        .filter(this::canBeTrusted);
  }

  private boolean canBeTrusted(String name) {
    if (isLocal(name)) {
      return request.rules().taint().declaredTaint(name).filter(ToolTaint::trusted).isEmpty();
    }
    ToolDefinition tool = request.rules().tools().get(name);
    return tool != null
        && !tool.trust().trusted()
        && (DECLARABLE_KINDS.contains(tool.kind())
            || (tool.kind().equals("mcp") && tool.config().has("tool")));
  }

  /** Outside a job, an external agent's tool is local even if a gateway tool has its name. */
  private boolean isLocal(String name) {
    boolean isInJob = request.run().workflow().name().equals(JobRequest.JOB);
    return request.taintSource().isEmpty()
        && !(isInJob && LocalTarget.namesGatewayTool(name, request.rules()));
  }
}
