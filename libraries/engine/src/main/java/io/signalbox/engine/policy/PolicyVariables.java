package io.signalbox.engine.policy;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Timestamp;
import io.signalbox.analysis.shell.LocalCallViews;
import io.signalbox.engine.policy.condition.CallAmount;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.policy.condition.CelValues;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.util.AbstractMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts a tool call into the plain values that policy conditions can read. */
final class PolicyVariables {
  /** Returns the variables with the given value of {@code run.namespace}. */
  static Map<String, Object> of(PolicyRequest request, String namespace) {
    Map<String, Object> variables = new HashMap<>();
    variables.put("principal", principal(request));
    String agent =
        request.requester() instanceof PolicyRequest.Requester.Agent(String name) ? name : "";
    variables.put("agent", Map.of("name", agent));
    variables.put("run", run(request.run(), namespace));
    variables.put("tool", tool(request));
    boolean isTask = request.requester() instanceof PolicyRequest.Requester.Task;
    JsonNode arguments =
        isTask ? TaskCallView.arguments(request.tool(), request.arguments()) : request.arguments();
    variables.put("arguments", CelValues.of(arguments));
    variables.put(
        CallAmount.NAME,
        CallAmount.of(request.definition().flatMap(ToolDefinition::action), request.arguments()));
    variables.put("usage", usage(request));
    var earlier = request.earlierCalls().stream().map(CelValues::of).toList();
    variables.put("job", Map.of("changed", !request.earlierCalls().isEmpty(), "earlier", earlier));
    variables.put("history", request.history());
    variables.put(CallFacts.NAME, request.facts());
    variables.put("taint", new TaintVariables(request));
    var directory = request.local().flatMap(it -> it.call().workingDirectory());
    List<String> folders = request.local().map(LocalTarget::folders).orElse(List.of());
    LocalCallViews views =
        LocalCallViews.of(request.tool(), request.arguments(), directory, folders);
    variables.put("shell", views.shell());
    variables.put("edit", views.edit());
    Instant at = request.at();
    variables.put(
        "time",
        Timestamp.newBuilder().setSeconds(at.getEpochSecond()).setNanos(at.getNano()).build());
    return variables;
  }

  private static Map<String, Object> principal(PolicyRequest request) {
    Caller caller = request.run().startedBy();
    Set<String> credentialRoles = caller.roles().orElse(Set.of());
    Set<String> roles = request.rules().accessRules().roles().rolesOf(caller.id(), credentialRoles);
    String id = caller.id();
    int colon = id.indexOf(':');
    return Map.of(
        "id",
        id,
        "kind",
        colon < 0 ? "" : id.substring(0, colon),
        "roles",
        roles.stream().sorted().toList(),
        "onBehalfOf",
        caller.behalf().map(Caller.Behalf::id).orElse(""),
        "owner",
        caller.owner().principal(),
        "team",
        caller.owner().team().orElse(""),
        "teams",
        caller.teams(request.rules().accessRules().roles().teams()).stream().sorted().toList(),
        "endUser",
        caller.owner().endUser().orElse(""));
  }

  private static Map<String, Object> run(PolicyRequest.Run run, String namespace) {
    return Map.of(
        "id",
        run.id(),
        "namespace",
        namespace,
        "workflow",
        run.workflow().name(),
        "version",
        run.workflow().version(),
        "labels",
        run.labels());
  }

  private static Map<String, Object> tool(PolicyRequest request) {
    Optional<ToolDefinition> tool = request.definition();
    String kind = tool.map(ToolDefinition::kind).orElse("");
    String risk = tool.map(it -> it.risk().text()).orElse("");
    return Map.of("name", request.tool(), "kind", kind, "risk", risk);
  }

  private static Map<String, Object> usage(PolicyRequest request) {
    var usage = request.run().usage();
    return Map.of(
        "calls", usage.calls(),
        "inputTokens", usage.inputTokens(),
        "outputTokens", usage.outputTokens(),
        "costMicros", usage.costMicros());
  }

  /**
   * The {@code taint} variables of policy conditions, computed on first access. A workflow's own
   * call has read nothing. After an approval, only the fact that the call was steered is still
   * known.
   */
  private static final class TaintVariables extends AbstractMap<String, Object> {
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
      boolean steered =
          !evidence.steered().isEmpty() || request.granted().contains(TaintCheck.RULE);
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
}
