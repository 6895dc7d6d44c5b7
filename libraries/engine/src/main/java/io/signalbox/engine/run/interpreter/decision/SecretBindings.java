package io.signalbox.engine.run.interpreter.decision;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.SecretMarker;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Exposes secrets to expressions as markers with the run's own tag. The tag is random, so external
 * text that imitates a marker is never mistaken for one.
 */
public final class SecretBindings {
  private static final Pattern SECRET_REFERENCE =
      Pattern.compile("\\$secrets\\s*(?:\\.|\\[\\s*)\\s*[\\\\\"]*([A-Za-z0-9_-]+)");

  private SecretBindings() {}

  /** A task refers to a secret that does not exist. */
  static final class MissingSecretException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    MissingSecretException(String name) {
      super(
          "the secret '%s' is not configured (signalbox.agents.tools.secrets.values.%s) or stored (PUT /v1/secrets/%s)"
              .formatted(name, name, name));
    }
  }

  /**
   * Fails if a task refers to a secret that does not exist.
   *
   * @param exists tests whether a secret of this name exists
   */
  public static void require(WorkflowStep step, Predicate<String> exists) {
    Matcher uses = SECRET_REFERENCE.matcher(step.source().toString());
    while (uses.find()) {
      if (!exists.test(uses.group(1))) {
        throw new MissingSecretException(uses.group(1));
      }
    }
  }

  /** Adds {@code $secrets}, if the definition has any. */
  public static void bind(
      Map<String, JsonNode> variables, WorkflowDefinition definition, Optional<String> tag) {
    if (!definition.secrets().isEmpty() && tag.isPresent()) {
      variables.put("secrets", variable(definition.secrets(), tag.get()));
    }
  }

  /** Adds {@code $authorization}, which describes the task's authentication, if it has one. */
  static void bindAuthorization(
      Map<String, JsonNode> variables, WorkflowTask.Call task, RunState state) {
    JsonNode endpointPolicy = task.with().at("/endpoint/authentication");
    JsonNode policy =
        endpointPolicy.isMissingNode() ? task.with().path("authentication") : endpointPolicy;
    if (policy.isEmpty()) {
      variables.put("authorization", NullNode.getInstance());
      return;
    }
    ObjectNode described = Json.object().put("scheme", scheme(policy.fieldNames().next()));
    String tag = tag(state).orElse("");
    described.put(
        "parameter", new SecretMarker(SecretMarker.AUTHORIZATION, Optional.empty(), tag).text());
    variables.put("authorization", described);
  }

  /**
   * Returns the run's tag and the names of the secrets whose markers occur in a call's arguments.
   */
  public static Optional<ObjectNode> usedIn(JsonNode arguments, RunState state) {
    Optional<String> tag = tag(state);
    Set<String> names = new TreeSet<>();
    tag.ifPresent(it -> collect(arguments, it, names));
    if (names.isEmpty()) {
      return Optional.empty();
    }
    ObjectNode used = Json.object().put("tag", tag.orElse(""));
    ArrayNode list = used.putArray("names");
    names.forEach(list::add);
    return Optional.of(used);
  }

  static Optional<String> tag(RunState state) {
    return state.begun().flatMap(RunStartInfo::secretTag);
  }

  /** Whether runs of this definition need a tag at all. */
  public static boolean needsTag(WorkflowDefinition definition) {
    return !definition.secrets().isEmpty();
  }

  private static JsonNode variable(Map<String, Set<String>> secrets, String tag) {
    ObjectNode all = Json.object();
    secrets.forEach(
        (name, fields) -> {
          if (name.equals(SecretMarker.AUTHORIZATION)) {
            return;
          }
          if (fields.isEmpty()) {
            all.put(name, new SecretMarker(name, Optional.empty(), tag).text());
          } else {
            ObjectNode parts = all.putObject(name);
            fields.forEach(
                field -> parts.put(field, new SecretMarker(name, Optional.of(field), tag).text()));
          }
        });
    return all;
  }

  private static String scheme(String policy) {
    return switch (policy) {
      case "basic" -> "Basic";
      case "digest" -> "Digest";
      default -> "Bearer";
    };
  }

  private static void collect(JsonNode node, String tag, Set<String> names) {
    if (node.isTextual()) {
      collect(node.textValue(), tag, names);
    } else {
      node.forEach(child -> collect(child, tag, names));
    }
  }

  private static void collect(String text, String tag, Set<String> names) {
    int completeMarkers = 0;
    Matcher markers = SecretMarker.matcher(text);
    while (markers.find()) {
      SecretMarker marker = SecretMarker.fromMatch(markers);
      if (marker.tag().equals(tag)) {
        names.add(marker.reference());
        completeMarkers++;
      }
    }
    int tags = 0;
    for (int at = text.indexOf(tag); at >= 0; at = text.indexOf(tag, at + 1)) {
      tags++;
    }
    if (tags != completeMarkers) {
      throw new ExpressionException(
          text, "holds a part of a secret; a secret can only be passed on whole");
    }
  }

  /** Returns the step's call if it can authenticate and therefore sees {@code $authorization}. */
  static Optional<WorkflowTask.Call> authenticating(WorkflowStep step) {
    return step.task() instanceof WorkflowTask.Call call
            && (call.with().has("endpoint") || call.with().has("document"))
        ? Optional.of(call)
        : Optional.empty();
  }
}
