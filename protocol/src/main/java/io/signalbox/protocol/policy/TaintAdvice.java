package io.signalbox.protocol.policy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The declaration that would end holds like one that taint tracking has caused. It is part of an
 * approval's details, and never of the reason that a model or a customer reads.
 *
 * @param tools the gateway's untrusted tools whose results the agent has read
 * @param localTools the same for the tools that the client executes
 */
public record TaintAdvice(String text, List<String> tools, List<String> localTools) {
  /** The field that holds the advice in the detail of an approval's reason. */
  public static final String FIELD = "advice";

  /** The rules under which taint tracking asks staff. */
  public static final List<String> RULES = List.of("taint-steered", "rule-of-two");

  public TaintAdvice {
    tools = List.copyOf(tools);
    localTools = List.copyOf(localTools);
  }

  /** Advises trusting these tools, whose names must be safe in a shell. */
  public static TaintAdvice toTrust(List<String> tools, List<String> localTools) {
    List<String> words = new ArrayList<>(tools);
    if (!localTools.isEmpty()) {
      words.add("--local");
      words.addAll(localTools);
    }
    String names =
        Stream.concat(tools.stream(), localTools.stream()).collect(Collectors.joining(", "));
    String text =
        "If outsiders cannot write to the results of %s, an administrator can declare `taint: {results: trusted}` with `signalbox tools trust %s`."
            .formatted(names, String.join(" ", words));
    return new TaintAdvice(text, tools, localTools);
  }

  /** Returns advice that trusts no tool. */
  public static TaintAdvice of(String text) {
    return new TaintAdvice(text, List.of(), List.of());
  }

  /** Returns the advice in the details of a call's approval. */
  public static Optional<TaintAdvice> read(JsonNode details) {
    return details
        .path("reasons")
        .valueStream()
        .map(it -> it.path("detail").path(FIELD))
        .filter(JsonNode::isObject)
        .findFirst()
        .map(it -> Json.fromTree(it, TaintAdvice.class));
  }

  /** Returns whether taint tracking is the only reason for a call's approval. */
  public static boolean isTaintHold(Optional<ApprovalTerms> terms) {
    return terms
        .map(ApprovalTerms::rules)
        .filter(it -> !it.isEmpty() && RULES.containsAll(it))
        .isPresent();
  }

  /** Returns a copy with a further sentence. */
  public TaintAdvice followedBy(String sentence) {
    return new TaintAdvice(text + " " + sentence, tools, localTools);
  }
}
