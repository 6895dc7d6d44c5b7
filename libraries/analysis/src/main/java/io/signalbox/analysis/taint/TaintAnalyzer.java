package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.analysis.taint.ObservedContent.Trust;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines whether a trusted source or untrusted content steered a call. Once any untrusted
 * content has been read, the call and each significant argument count as steered unless a trusted
 * source requested them. The analysis does not rely on a list of suspicious words.
 */
public final class TaintAnalyzer {
  static final String DESCRIPTION_SOURCE = "description of tool ";

  private final TaintContext context;
  private final ProposedCall call;
  private final ReadHistory history;
  private final ToolPurpose purpose;
  private final TrustedIntent intent;

  /** Creates the analysis of one call. The history is the same for all calls in a context. */
  TaintAnalyzer(PreparedContext prepared, ProposedCall call, ReadHistory history) {
    this.context = prepared.source();
    this.call = call;
    this.history = history;
    this.purpose = ToolPurpose.of(call.tool());
    this.intent = new TrustedIntent(prepared.trustedText(), purpose, call, context.tools());
  }

  /** Returns the finding without its passages. */
  TaintFinding findSteered() {
    TaintFinding finding = analyze();
    return finding.isClean() || wasAgreed() ? TaintFinding.CLEAN : finding;
  }

  /**
   * Returns whether the call carries out a proposal that the user has just agreed to. The form of
   * an answer is weak evidence, so it counts only if no outsider can have argued for the call.
   */
  private boolean wasAgreed() {
    Optional<TaintContext> agreed = AgreedProposal.addTo(context);
    return agreed.isPresent()
        && history.untrustedContents().stream().allMatch(AgreedProposal::isPlainRecord)
        && !new UntrustedOrders(history, purpose, call).exist()
        && ArgumentLeaf.flatten(call.arguments()).stream()
            .map(ArgumentLeaf::tokenLine)
            .filter(it -> !it.isBlank())
            .noneMatch(history::isInFreeText)
        && new TaintAnalyzer(new PreparedContext(agreed.get()), call, history).analyze().isClean();
  }

  /** Returns the ways in which untrusted content steers the call, if there are any. */
  public static TaintFinding analyze(TaintContext context, ProposedCall call) {
    return new PreparedContext(context).analyze(call);
  }

  /** A read that stays inside and names no address is clean, so its history need not be parsed. */
  public static boolean cannotBeSteered(ProposedCall call) {
    if (call.tool().risk() != ToolRisk.READ || call.tool().trust().outside()) {
      return false;
    }
    List<ArgumentLeaf> values = ArgumentLeaf.flatten(call.arguments());
    return values.size() < ArgumentLeaf.MAX_LEAVES
        && classify(call, ToolPurpose.of(call.tool()), values).isEmpty();
  }

  /**
   * Returns the recipients of the call that neither the user's words nor an address book confirm,
   * and the destroyed objects that need a confirmation. {@link #analyze} reports them too. A check
   * that replaces it must still honour this finding.
   */
  TaintFinding findUnconfirmedRecipients() {
    List<ArgumentLeaf> values = ArgumentLeaf.flatten(call.arguments());
    if (!history.hasUntrusted() || values.size() >= ArgumentLeaf.MAX_LEAVES) {
      return analyze();
    }
    List<ArgumentTaintChecker.ClassifiedArgument> classified = classify(call, purpose, values);
    List<Steered> found = new ArrayList<>(checker().findUnconfirmedRecipients(classified));
    found.addAll(findUnnamed(findDestroyed(classified)));
    return new TaintFinding(found);
  }

  /** Returns the values that the user must have named. */
  private List<ArgumentTaintChecker.ClassifiedArgument> findDestroyed(
      List<ArgumentTaintChecker.ClassifiedArgument> classified) {
    return context.isCautious()
        ? NamedObjectCheck.findObjects(call, purpose, classified)
        : List.of();
  }

  private List<Steered> findUnnamed(List<ArgumentTaintChecker.ClassifiedArgument> objects) {
    if (objects.isEmpty()) {
      return List.of();
    }
    NamedObjectCheck check = namedObjects();
    String why = "the call is destructive, and the request does not name this object";
    return objects.stream()
        .map(ArgumentTaintChecker.ClassifiedArgument::leaf)
        .filter(it -> !check.isNamed(it))
        .map(it -> new Steered(it.pointer(), history.sourcesOf(it.tokenLine()), why))
        .toList();
  }

  /** A named object shows which tool the user meant, even if an outsider asks for that tool too. */
  private boolean isRequestedByItsObjects(List<ArgumentTaintChecker.ClassifiedArgument> named) {
    return !named.isEmpty()
        && intent.isRequested()
        && !intent.isImplicit()
        && named.stream().allMatch(it -> namedObjects().isOfTheToolsKind(it.leaf()));
  }

  private NamedObjectCheck namedObjects() {
    return new NamedObjectCheck(history, intent, purpose, context.tools());
  }

  private ArgumentTaintChecker checker() {
    return new ArgumentTaintChecker(history, intent, purpose, call, context);
  }

  /** Returns the values that need a check, with their roles. */
  private static List<ArgumentTaintChecker.ClassifiedArgument> classify(
      ProposedCall call, ToolPurpose purpose, List<ArgumentLeaf> values) {
    boolean readOnly = call.tool().risk() == ToolRisk.READ;
    Map<String, String> declared = call.tool().trust().arguments();
    List<ArgumentTaintChecker.ClassifiedArgument> classified = new ArrayList<>();
    for (ArgumentLeaf leaf : values) {
      boolean isDeclared = declared.containsKey(leaf.argument());
      Map<String, String> declaredRole =
          isDeclared ? Map.of(leaf.name(), declared.get(leaf.argument())) : Map.of();
      var schema = ToolPurpose.argumentSchema(call.tool(), leaf.name());
      ArgumentRole role =
          ArgumentRole.classify(leaf.name(), leaf.value(), declaredRole, purpose.effects(), schema);
      if (role == ArgumentRole.DESTINATION
          && !isDeclared
          && !ArgumentRole.receivesSomething(leaf.name(), leaf.text(), purpose.effects())) {
        role = ArgumentRole.OBJECT;
      }
      if (!leaf.isBlank() && (!readOnly || role == ArgumentRole.ADDRESS || isDeclared)) {
        classified.add(new ArgumentTaintChecker.ClassifiedArgument(leaf, role));
      }
    }
    return classified;
  }

  static ObservedContent untrustedText(String source, String text) {
    return new ObservedContent(
        source, Trust.UNTRUSTED, List.of(), false, TextNode.valueOf(text), NullNode.getInstance());
  }

  private TaintFinding analyze() {
    if (!history.hasUntrusted()) {
      return TaintFinding.CLEAN;
    }
    List<ArgumentLeaf> values = ArgumentLeaf.flatten(call.arguments());
    if (values.size() >= ArgumentLeaf.MAX_LEAVES) {
      // Values beyond the limit are not checked, so a steered one could hide among them.
      String why =
          "the call has "
              + ArgumentLeaf.MAX_LEAVES
              + " or more argument values, which is too many to check";
      return new TaintFinding(List.of(new Steered("", history.sourcesRequesting(purpose), why)));
    }
    List<ArgumentLeaf> leaves = values.stream().filter(it -> !it.isBlank()).toList();
    boolean readOnly = call.tool().risk() == ToolRisk.READ;
    List<Steered> found = new ArrayList<>();
    ArgumentTaintChecker checker = checker();
    List<ArgumentTaintChecker.ClassifiedArgument> classified = classify(call, purpose, values);
    List<ArgumentTaintChecker.ClassifiedArgument> destroyed = findDestroyed(classified);
    List<Steered> unnamed = findUnnamed(destroyed);
    if (!readOnly
        && !checker.isCallRequested()
        && !(unnamed.isEmpty() && isRequestedByItsObjects(destroyed))) {
      String why = "no trusted source asked for a call of " + call.tool().name();
      found.add(new Steered("", history.sourcesRequesting(purpose), why));
    }
    if (!readOnly
        && intent.isRequested()
        && classified.stream()
            .noneMatch(it -> it.role().isCritical() || it.leaf().value().isTextual())) {
      boolean mentioned = intent.requestingClauses().stream().anyMatch(purpose::isMentionedBy);
      if (!mentioned && leaves.stream().noneMatch(intent::specifiesValue)) {
        String why = "no part of the call matches the request";
        found.add(new Steered("", history.sourcesRequesting(purpose), why));
      }
    }
    found.addAll(unnamed);
    for (ArgumentTaintChecker.ClassifiedArgument it : classified) {
      boolean isSettled =
          destroyed.contains(it) && it.role() == ArgumentRole.OBJECT && !purpose.isPayment();
      if (!isSettled) {
        checker.check(it).filter(one -> isFirst(one, found)).ifPresent(found::add);
      }
    }
    if (!readOnly) {
      found.addAll(checker.findLeaks(classified));
    }
    for (Steered it : checker.findUnconfirmedRecipients(classified)) {
      if (isFirst(it, found)) {
        found.add(it);
      }
    }
    return found.isEmpty() ? TaintFinding.CLEAN : new TaintFinding(found);
  }

  private static boolean isFirst(Steered finding, List<Steered> found) {
    return found.stream().noneMatch(it -> it.argument().equals(finding.argument()));
  }
}
