package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds the clauses that may request a call although the word list does not connect their verb with
 * the tool. They count only if no untrusted content asks for such a call.
 *
 * @param others the purposes of the other tools that do more than read
 */
record ImplicitRequest(ToolPurpose purpose, ProposedCall call, Supplier<List<ToolPurpose>> others) {
  private static final Set<String> TOWARDS =
      TaintTokenizer.wordSet("to into an a para do aan till");
  private static final int MAX_CLAUSES = 20;
  private static final Set<String> VAGUE_VERBS =
      TaintTokenizer.wordSet("give put call get take make hand turn keep");
  private static final Set<RequestedEffect> NEED_A_KNOWN_VERB =
      EnumSet.of(RequestedEffect.DELETE, RequestedEffect.PAY);

  /** Returns the clauses that use the tool's own verb. They are as good as a listed word. */
  List<Clause> findByOwnVerb(RequestClauses task) {
    Predicate<Clause> namesTool =
        clause ->
            ClauseMood.findActions(clause).stream()
                .anyMatch(it -> purpose.isActionIn(it) || purpose.isPlaceIn(it));
    return latest(task).stream().filter(namesTool).toList();
  }

  /** Returns the clauses that order something which the call's values describe. */
  List<Clause> findByValues(RequestClauses task) {
    Predicate<Clause> isDescribed =
        it ->
            ClauseMood.findActions(it).stream().anyMatch(action -> isDescribedBy(it, action, task));
    return latest(task).stream().filter(isDescribed).toList();
  }

  /**
   * Returns whether the clauses have a verb that fits this tool, but name another tool's object.
   * "Create a task" is weak evidence for {@code set_status}, and so is an instruction such as "keep
   * it short".
   */
  boolean areAllWeak(List<Clause> requesting, RequestClauses task) {
    if (requesting.isEmpty()
        || requesting.size() > MAX_CLAUSES
        || requesting.stream().anyMatch(purpose::isSubjectOf)) {
      return false;
    }
    List<Clause> own = requesting.stream().filter(task.all()::contains).toList();
    if (own.isEmpty() || purpose.isMessage() || purpose.isPayment()) {
      return own.isEmpty();
    }
    BiPredicate<ToolPurpose, Clause> serves =
        (tool, it) -> tool.isMentionedBy(it) && !Collections.disjoint(tool.effects(), it.effects());
    return own.stream()
        .allMatch(clause -> others.get().stream().anyMatch(it -> serves.test(it, clause)));
  }

  private static List<Clause> latest(RequestClauses task) {
    return task.all().subList(Math.max(0, task.all().size() - MAX_CLAUSES), task.all().size());
  }

  private boolean isDescribedBy(Clause clause, List<String> action, RequestClauses task) {
    if (call.tool().risk() == ToolRisk.DESTRUCTIVE
        || !Collections.disjoint(purpose.effects(), NEED_A_KNOWN_VERB)) {
      return false;
    }
    Set<String> words = stems(latest(task).stream().flatMap(it -> it.tokens().stream()).toList());
    Set<String> sentence = stems(TaintTokenizer.tokens(clause.text()));
    String actionLine = TaintTokenizer.tokenLine(action);
    boolean anchored = purpose.isMentionedBy(clause);
    boolean addressed = false;
    boolean foreignText = false;
    for (ArgumentLeaf leaf : ArgumentLeaf.flatten(call.arguments())) {
      Set<String> value = stems(ArgumentTaintChecker.significantTokens(leaf.text()));
      anchored |= !value.isEmpty() && !leaf.value().isBoolean() && sentence.containsAll(value);
      anchored |= isTarget(leaf);
      addressed |=
          isTarget(leaf)
              && TOWARDS.stream().anyMatch(it -> actionLine.contains(" " + it + leaf.tokenLine()));
      foreignText |=
          !sentence.contains(TaintTokenizer.stem(leaf.name()))
              && leaf.text().strip().split("\\s+", 4).length > 3
              && 2 * value.stream().filter(words::contains).count() < value.size();
    }
    boolean wish =
        purpose.effects().contains(RequestedEffect.BUY) && ClauseMood.wantsSomething(action);
    return (anchored || clause.refersElsewhere() || wish)
        && (addressed || !foreignText || purpose.isMentionedBy(clause))
        && !isMeantForAnotherTool(clause, action);
  }

  /**
   * A target is checked against the request on its own. A value that merely looks like an id is
   * checked too, but is no evidence of a request.
   */
  private boolean isTarget(ArgumentLeaf leaf) {
    JsonNode value = ArgumentRole.isIdentifier(leaf.text()) ? TextNode.valueOf("a") : leaf.value();
    return ArgumentRole.classify(
            leaf.name(), value, Map.of(), purpose.effects(), MissingNode.getInstance())
        .isCritical();
  }

  private static Set<String> stems(List<String> tokens) {
    return tokens.stream().map(TaintTokenizer::stem).collect(Collectors.toSet());
  }

  /** A verb that fits another tool requests that tool, unless the clause mentions only this one. */
  private boolean isMeantForAnotherTool(Clause clause, List<String> action) {
    boolean isVague = VAGUE_VERBS.contains(action.getFirst());
    Set<RequestedEffect> effects =
        isVague ? EnumSet.noneOf(RequestedEffect.class) : TaintLexicon.effects(action.getFirst());
    effects.removeAll(EnumSet.of(RequestedEffect.FOLLOW, RequestedEffect.RESPOND));
    return others.get().stream()
        .filter(it -> it.isActionIn(action) || !Collections.disjoint(it.effects(), effects))
        .anyMatch(it -> it.isMentionedBy(clause) || !purpose.isMentionedBy(clause));
  }
}
