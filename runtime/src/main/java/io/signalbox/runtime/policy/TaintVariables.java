package io.signalbox.runtime.policy;

import io.signalbox.runtime.taint.ObservedContent;
import io.signalbox.runtime.taint.ProposedCall;
import io.signalbox.runtime.taint.TaintAnalyzer;
import io.signalbox.runtime.taint.TaintContext;
import io.signalbox.runtime.taint.TaintFinding;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@code taint} variables of policy conditions, computed on first access. A workflow's own call
 * has read nothing. After an approval, only the fact that the call was steered is still known.
 */
final class TaintVariables extends AbstractMap<String, Object> {
  private final PolicyRequest request;
  private @Nullable Map<String, Object> made;

  TaintVariables(PolicyRequest request) {
    this.request = request;
  }

  @Override
  public Set<Entry<String, Object>> entrySet() {
    if (made == null) {
      made = compute();
    }
    return made.entrySet();
  }

  private Map<String, Object> compute() {
    Optional<TaintContext> setting = request.taintContext();
    TaintFinding finding =
        setting.isPresent() && request.definition().isPresent()
            ? TaintAnalyzer.analyze(
                setting.get(), new ProposedCall(request.definition().get(), request.arguments()))
            : TaintFinding.CLEAN;
    // After an approval the taint context is gone, but the granted rule still shows the steering.
    boolean steered = !finding.isClean() || request.granted().contains(TaintCheck.RULE);
    Map<String, List<String>> arguments = new TreeMap<>();
    finding.steered().stream()
        .filter(it -> !it.argument().isEmpty())
        .forEach(it -> arguments.put(it.argument(), it.sources()));
    List<String> untrusted = sources(setting, it -> it.trust() == ObservedContent.Trust.UNTRUSTED);
    List<String> sensitive = sources(setting, ObservedContent::sensitive);
    return Map.of(
        "known",
        setting.isPresent(),
        "steered",
        steered,
        "call",
        finding.steered().stream().anyMatch(it -> it.argument().isEmpty()),
        "arguments",
        arguments,
        "untrusted",
        !untrusted.isEmpty() || steered,
        "sensitive",
        !sensitive.isEmpty(),
        "sources",
        untrusted,
        "sensitiveSources",
        sensitive);
  }

  private static List<String> sources(
      Optional<TaintContext> setting, Predicate<ObservedContent> filter) {
    return setting.stream()
        .flatMap(it -> it.contents().stream())
        .filter(filter)
        .map(ObservedContent::source)
        .distinct()
        .toList();
  }
}
