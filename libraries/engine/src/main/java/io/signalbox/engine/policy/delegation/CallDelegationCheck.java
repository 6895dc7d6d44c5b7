package io.signalbox.engine.policy.delegation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the permissions that an author lacks for one call of a workflow. Deployment passes the call
 * as it is written, and a run passes it with its expressions evaluated. All methods are pure.
 *
 * @param rights the author's permissions
 * @param tools the tenant's tools
 * @param agents the names of the tenant's agents
 * @param routes the names of the tenant's model routes
 */
public record CallDelegationCheck(
    Permissions rights,
    WorkflowRef workflow,
    Map<String, ToolDefinition> tools,
    Set<String> agents,
    Set<String> routes) {
  private static final String START = "run:start";

  /** Returns the permissions that the call needs and the author lacks. */
  public Stream<MissingPermission> findMissing(CallKind kind, JsonNode with) {
    return switch (kind) {
      case TOOL -> checkTool(with);
      case MODEL -> checkModel(with);
      case AGENT -> checkAgent(with);
      case WORKFLOW -> checkChild(with);
      // No permission names these calls. The operator's egress and process rules govern them.
      case HTTP, OPENAPI, A2A, PROCESS, APPROVAL, JOB -> Stream.empty();
    };
  }

  private Stream<MissingPermission> checkTool(JsonNode with) {
    if (FederatedCallResolver.isFederated(with)) {
      return FederatedCallResolver.resolve(tools.values(), with).stream()
          .flatMap(it -> require("tool:" + it.tool() + ":call"));
    }
    String tool = name(with, "tool");
    // A tenant's tool takes precedence over an internal tool of the same name.
    return switch (tools.containsKey(tool) ? "" : tool) {
      case InternalTools.SAY, InternalTools.READ -> Stream.empty();
      case InternalTools.SEARCH -> checkMemory(name(with.path("arguments"), "scope"), "read");
      case InternalTools.ADD -> checkMemory(name(with.path("arguments"), "scope"), "write");
      default -> require("tool:" + tool + ":call");
    };
  }

  private Stream<MissingPermission> checkMemory(String written, String action) {
    String scope =
        switch (written) {
          case "namespace" -> "namespace:" + workflow.namespace();
          case "crew" -> "crew:" + workflow.namespace() + "." + workflow.name();
          case "person" -> "person:*";
          default -> written;
        };
    String permission = "memory:" + scope + ":" + action;
    if (scope.startsWith("person:") || !MemoryScope.isValidName(scope)) {
      // The run also checks that a person's scope is that of its starter.
      return require(permission);
    }
    MemoryScope named = new MemoryScope("", scope);
    return named.missingPermission("", rights, action).stream()
        .map(it -> new MissingPermission(it, named.namespace()));
  }

  private Stream<MissingPermission> checkModel(JsonNode with) {
    return switch (ModelCallPermissionCheck.check(
        rights, routes, name(with, "model"), with.path("request"))) {
      case ModelCallPermissionCheck.Result.Allowed _ -> Stream.empty();
      case ModelCallPermissionCheck.Result.Denied(String permission) ->
          Stream.of(new MissingPermission(permission, Optional.empty()));
    };
  }

  /** The task also chooses the agents that the called agent may message or hand off to. */
  private Stream<MissingPermission> checkAgent(JsonNode with) {
    Stream<String> peers =
        Stream.concat(
            with.path("members").valueStream().map(JsonNode::asText),
            with.path("handoffs").valueStream().map(JsonNode::asText).filter(agents::contains));
    return Stream.concat(Stream.of(name(with, "agent")), peers).flatMap(this::requireMessage);
  }

  /**
   * A built-in workflow has no author, so its parent's author needs the rights for its one call.
   */
  private Stream<MissingPermission> checkChild(JsonNode with) {
    String namespace = name(with, "namespace");
    JsonNode input = with.path("input");
    Stream<MissingPermission> call =
        switch (namespace.equals(MessageOrigin.SYSTEM_NAMESPACE) ? name(with, "name") : "") {
          case "call-tool" -> require("tool:" + name(input, "tool") + ":call");
          case "ask-agent" -> requireMessage(name(input, "agent"));
          case "ask-model" -> checkModel(input);
          default -> Stream.empty();
        };
    return Stream.concat(requireStart(namespace), call);
  }

  Stream<MissingPermission> requireMessage(String agent) {
    return require("agent:" + agent + ":message");
  }

  Stream<MissingPermission> requireStart(String namespace) {
    return require(START, namespace);
  }

  Stream<MissingPermission> require(String permission) {
    return require(permission, workflow.namespace());
  }

  private Stream<MissingPermission> require(String permission, String namespace) {
    return rights.allowsIn(namespace, permission)
        ? Stream.empty()
        : Stream.of(new MissingPermission(permission, Optional.of(namespace)));
  }

  /**
   * Returns a name, or the expression that computes the whole object. A name that cannot be read
   * here might be any name.
   */
  private static String name(JsonNode object, String field) {
    if (object.isTextual() && object.textValue().contains("${")) {
      return object.textValue();
    }
    return object.path(field).isValueNode() ? object.path(field).asText() : "*";
  }
}
