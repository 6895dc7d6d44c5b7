package io.signalbox.protocol.policy;

import java.util.List;
import java.util.Optional;

/**
 * A tenant's rule for calls that untrusted content has steered. It applies where its patterns
 * match; an empty list matches everything.
 *
 * @param onSteered {@code ask}, {@code block}, {@code allow} or {@code ignore}
 * @param ruleOfTwo {@code ask}, {@code block} or {@code allow}, for an agent that has read both
 *     untrusted and sensitive data and makes an external call
 * @param approvers the approvers if the tool names none
 */
public record TaintRule(
    String name,
    String description,
    List<String> namespaces,
    List<String> agents,
    List<String> tools,
    Optional<String> onSteered,
    Optional<String> ruleOfTwo,
    List<String> approvers) {
  public TaintRule {
    namespaces = List.copyOf(namespaces);
    agents = List.copyOf(agents);
    tools = List.copyOf(tools);
    approvers = List.copyOf(approvers);
  }
}
