package io.signalbox.engine.policy.condition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.policy.Policy;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The starter policy for coding agents, as it is shipped. */
public final class StarterPolicy {
  private static final PolicySet POLICY = load();

  private StarterPolicy() {}

  /** Returns the rules that hold a call. */
  public static List<String> held(String tool, JsonNode arguments, Optional<String> workspace) {
    return held(tool, arguments, workspace, List.of());
  }

  /** Returns the rules that hold a call after an approver has added these folders. */
  static List<String> held(
      String tool, JsonNode arguments, Optional<String> workspace, List<String> folders) {
    LocalCallViews views = LocalCallViews.of(tool, arguments, workspace, folders);
    List<RuleEvaluation> rules =
        POLICY.evaluate(_ -> true, () -> Map.of("shell", views.shell(), "edit", views.edit()));
    for (RuleEvaluation rule : rules) {
      if (rule.error().isPresent()) {
        throw new AssertionError(rule.error().get() + " for " + arguments);
      }
    }
    return rules.stream().filter(RuleEvaluation::applies).map(it -> it.rule().id()).toList();
  }

  private static PolicySet load() {
    try (InputStream in = Json.class.getResourceAsStream("/policy-templates/coding-agents.yaml")) {
      ObjectNode template = (ObjectNode) new YAMLMapper().readTree(in);
      template.put("name", "coding-agents").put("mode", "enforce");
      template.path("rules").forEach(it -> ((ObjectNode) it).putArray("tools"));
      Policy policy = Json.MAPPER.treeToValue(template, Policy.class);
      return new PolicySet(List.of(CompiledPolicy.compile(policy).policy().orElseThrow()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
