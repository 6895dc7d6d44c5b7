package io.signalbox.analysis.taint;

import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A tenant's policy for calls that untrusted content steers. The strictest action among the
 * matching rules and the tool's own declaration applies. The default is to ask for approval.
 */
public record TaintPolicy(List<TaintRule> rules) {
  /** The policy without rules, which asks for approval of every steered call. */
  public static final TaintPolicy DEFAULTS = new TaintPolicy(List.of());

  /** The people who decide a call for which no rule names anybody. */
  public static final List<String> DEFAULT_APPROVERS = List.of("role:approver", "role:admin");

  public TaintPolicy {
    rules = rules.stream().sorted(Comparator.comparing(TaintRule::name)).toList();
  }

  /** The action for a steered call, strictest first. */
  public enum Action {
    /** The call is refused. */
    BLOCK,
    /** The call is held until a person approves it. */
    ASK,
    /** The sender of the message confirms the call. Where that is impossible, staff approve it. */
    CONFIRM,
    /** The call is made and the finding is recorded. */
    ALLOW,
    /** The call is not analysed. */
    IGNORE;

    /** Parses an action as it is written in definitions. */
    public static Action parse(String text) {
      return valueOf(text.toUpperCase(Locale.ROOT));
    }
  }

  /**
   * The policy that applies to one call.
   *
   * @param approvers the people or roles who may approve it
   * @param rules the names of the tenant's rules that match it
   * @param isEnforced false if the findings about an outside agent are only recorded
   * @param isCautious whether a rule says {@code onSteered: confirm}, under which more calls count
   *     as steered, even if a stricter action prevails
   */
  public record EffectivePolicy(
      Action onSteered,
      Action ruleOfTwo,
      List<String> approvers,
      List<String> rules,
      boolean isEnforced,
      boolean isCautious) {
    public EffectivePolicy {
      approvers = List.copyOf(approvers);
      rules = List.copyOf(rules);
    }
  }

  /**
   * Returns the policy for a call of this tool by this agent in this namespace.
   *
   * @param ancestors the namespaces of the runs above, whose rules can only make it stricter
   */
  public EffectivePolicy resolve(
      ToolDefinition tool, String namespace, List<String> ancestors, String agent) {
    List<TaintRule> own =
        rules.stream().filter(it -> matches(it, namespace, agent, tool.name())).toList();
    Predicate<TaintRule> isInherited =
        it -> ancestors.stream().anyMatch(above -> matches(it, above, agent, tool.name()));
    List<TaintRule> matching =
        rules.stream().filter(it -> own.contains(it) || isInherited.test(it)).toList();
    return combine(own, matching, tool, tool.trust().onTainted());
  }

  /**
   * Returns the policy for a call by an agent that runs outside the gateway. The rules that say
   * {@code external} decide, and the other rules can only make their decision stricter.
   */
  public EffectivePolicy resolveExternal(ToolDefinition tool, boolean isLocal, String namespace) {
    List<TaintRule> matching =
        rules.stream()
            .filter(it -> matchesAny(it.namespaces(), namespace) && matchesAny(it.agents(), ""))
            .filter(
                it -> isLocal ? matchesLocal(it, tool.name()) : matchesAny(it.tools(), tool.name()))
            .toList();
    List<TaintRule> external = matching.stream().filter(TaintRule::external).toList();
    Optional<String> declared =
        (isLocal ? declaredTaint(tool.name()) : tool.taint()).flatMap(ToolTaint::onTainted);
    if (!external.isEmpty()) {
      return combine(external, matching, tool, declared);
    }
    boolean isIgnored = strictest(matching, TaintRule::onSteered, declared) == Action.IGNORE;
    return new EffectivePolicy(
        isIgnored ? Action.IGNORE : Action.ALLOW, Action.ALLOW, List.of(), List.of(), false, false);
  }

  /** Returns a copy in which these rules replace those of the same name. */
  public TaintPolicy with(List<TaintRule> others) {
    Map<String, TaintRule> byName = new HashMap<>();
    Stream.concat(rules.stream(), others.stream()).forEach(it -> byName.put(it.name(), it));
    return new TaintPolicy(List.copyOf(byName.values()));
  }

  /** Returns the terms of the rules that a policy has matched. */
  public Stream<ApprovalPolicy> termsOf(EffectivePolicy policy) {
    return rules.stream()
        .filter(it -> policy.rules().contains("taint-rule:" + it.name()))
        .sorted(Comparator.comparing(TaintRule::name))
        .flatMap(it -> it.approval().stream());
  }

  /** Returns whether any rule has a plan. */
  public boolean hasPlans() {
    return rules.stream().anyMatch(it -> it.plan().isPresent());
  }

  /** Returns the rules whose plans apply to a call by one of the gateway's own agents. */
  public List<TaintRule> planRules(ToolDefinition tool, String namespace, String agent) {
    return rules.stream()
        .filter(it -> it.plan().isPresent() && matches(it, namespace, agent, tool.name()))
        .toList();
  }

  /** Returns the rules whose plans apply to a call by an outside agent. */
  public List<TaintRule> externalPlanRules(ToolDefinition tool, boolean isLocal, String namespace) {
    EffectivePolicy terms = resolveExternal(tool, isLocal, namespace);
    return rules.stream()
        .filter(it -> it.plan().isPresent() && it.external() && terms.onSteered() != Action.IGNORE)
        .filter(it -> terms.rules().contains("taint-rule:" + it.name()))
        .toList();
  }

  /** Returns whether a rule names the tool in {@code localTools}, other than by {@code *}. */
  public boolean namesLocalTool(String tool) {
    return rules.stream()
        .flatMap(it -> it.localTools().stream())
        .anyMatch(it -> !it.equals("*") && matchesIgnoringCase(it, tool));
  }

  /** Returns the patterns of the commands that the rules declare routine for a local tool. */
  public List<String> routineCommands(String tool) {
    Stream<TaintRule> matching = rules.stream().filter(it -> matchesLocal(it, tool));
    return matching.flatMap(it -> it.routineCommands().stream()).toList();
  }

  /** Returns whether a rule says {@code ownLists} for this hosted agent. */
  public boolean hasOwnLists(String agent) {
    return rules.stream()
        .anyMatch(it -> it.ownLists() && !it.external() && matchesAny(it.agents(), agent));
  }

  /** Returns whether a rule says {@code ownLists} for all these tools of an external agent. */
  public boolean hasOwnLists(List<ToolDefinition> offered) {
    Predicate<ToolDefinition> isCovered =
        tool ->
            rules.stream()
                .filter(it -> it.ownLists() && it.external() && matchesAny(it.agents(), ""))
                .anyMatch(
                    it -> matchesLocal(it, tool.name()) || matchesAny(it.tools(), tool.name()));
    return !offered.isEmpty() && offered.stream().allMatch(isCovered);
  }

  /** Returns the highest risk that the rules declare for a local tool. */
  public Optional<ToolRisk> declaredRisk(String tool) {
    var matching = rules.stream().filter(it -> it.risk().isPresent() && matchesLocal(it, tool));
    return matching.flatMap(it -> it.risk().stream()).max(Comparator.naturalOrder());
  }

  /**
   * Returns what the rules declare about a local tool. Where they differ, the strictest applies.
   */
  public Optional<ToolTaint> declaredTaint(String tool) {
    var matching = rules.stream().filter(it -> it.taint().isPresent() && matchesLocal(it, tool));
    return matching.flatMap(it -> it.taint().stream()).reduce(TaintPolicy::stricter);
  }

  private static ToolTaint stricter(ToolTaint one, ToolTaint other) {
    Map<String, String> arguments = new HashMap<>(other.arguments());
    arguments.putAll(one.arguments());
    return new ToolTaint(
        one.trusted() && other.trusted(),
        one.trusted()
            ? other.trustedFields()
            : one.trustedFields().stream()
                .filter(it -> other.trusted() || other.trustedFields().contains(it))
                .toList(),
        one.sensitive() || other.sensitive(),
        one.outside() || other.outside(),
        arguments,
        Stream.concat(one.onTainted().stream(), other.onTainted().stream())
            .min(Comparator.comparing(Action::parse)),
        one.knownRecipients().stream().filter(other.knownRecipients()::contains).toList());
  }

  private static boolean matchesLocal(TaintRule rule, String tool) {
    List<String> patterns = rule.localTools().isEmpty() ? rule.tools() : rule.localTools();
    return patterns.isEmpty() || patterns.stream().anyMatch(it -> matchesIgnoringCase(it, tool));
  }

  /** Some clients correct the case of a tool's name. */
  private static boolean matchesIgnoringCase(String pattern, String tool) {
    return GlobPattern.matches(
        pattern.toLowerCase(Locale.ROOT), tool.strip().toLowerCase(Locale.ROOT));
  }

  private static EffectivePolicy combine(
      List<TaintRule> own,
      List<TaintRule> matching,
      ToolDefinition tool,
      Optional<String> declared) {
    List<String> approvers =
        tool.approvers().isEmpty()
            ? matching.stream().flatMap(it -> it.approvers().stream()).distinct().toList()
            : tool.approvers();
    return new EffectivePolicy(
        strictest(own, matching, TaintRule::onSteered, declared),
        strictest(own, matching, TaintRule::ruleOfTwo, Optional.empty()),
        approvers.isEmpty() ? DEFAULT_APPROVERS : approvers,
        matching.stream().map(it -> "taint-rule:" + it.name()).toList(),
        true,
        matching.stream().anyMatch(it -> it.onSteered().equals(Optional.of("confirm"))));
  }

  /** Returns whether the rule applies to the call. */
  private static boolean matches(TaintRule rule, String namespace, String agent, String tool) {
    return matchesAny(rule.namespaces(), namespace)
        && matchesAny(rule.agents(), agent)
        && matchesAny(rule.tools(), tool);
  }

  private static boolean matchesAny(List<String> patterns, String text) {
    return patterns.isEmpty() || patterns.stream().anyMatch(it -> GlobPattern.matches(it, text));
  }

  private static Action strictest(
      List<TaintRule> own,
      List<TaintRule> all,
      Function<TaintRule, Optional<String>> actionOf,
      Optional<String> declared) {
    return Collections.min(
        List.of(strictest(own, actionOf, declared), strictest(all, actionOf, declared)));
  }

  private static Action strictest(
      List<TaintRule> matching,
      Function<TaintRule, Optional<String>> actionOf,
      Optional<String> declared) {
    return Stream.concat(
            matching.stream().flatMap(it -> actionOf.apply(it).stream()), declared.stream())
        .map(Action::parse)
        .min(Comparator.naturalOrder())
        .orElse(Action.ASK);
  }
}
