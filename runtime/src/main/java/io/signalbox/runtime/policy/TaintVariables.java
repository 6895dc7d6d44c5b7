package io.signalbox.runtime.policy;

import io.signalbox.protocol.local.TaintEvidence;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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
    TaintEvidence evidence = TaintFacts.of(request).orElse(TaintEvidence.UNKNOWN);
    // After an approval the taint context is gone, but the granted rule still shows the steering.
    boolean steered = !evidence.steered().isEmpty() || request.granted().contains(TaintCheck.RULE);
    Map<String, List<String>> arguments = new TreeMap<>();
    evidence.steered().stream()
        .filter(it -> !it.argument().isEmpty())
        .forEach(it -> arguments.put(it.argument(), it.sources()));
    return Map.of(
        "known", evidence.known(),
        "steered", steered,
        "call", evidence.steered().stream().anyMatch(it -> it.argument().isEmpty()),
        "arguments", arguments,
        "untrusted", !evidence.untrusted().isEmpty() || steered,
        "sensitive", !evidence.sensitive().isEmpty(),
        "sources", evidence.untrusted(),
        "sensitiveSources", evidence.sensitive());
  }
}
