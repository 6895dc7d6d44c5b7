package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.event.CloudEvent;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Builds the CloudEvent of an {@code emit} task from its template. All methods are pure. */
public final class CloudEventBuilder {
  private static final int MAX_LENGTH = 1024;
  private static final Pattern EXTENSION_NAME = Pattern.compile("[a-z0-9]{1,40}");
  private static final Set<String> ATTRIBUTES =
      Set.of("id", "source", "type", "subject", "time", "datacontenttype", "data", "specversion");

  private CloudEventBuilder() {}

  /**
   * Builds the event. The time defaults to now. The id defaults to that of the run and the task
   * execution, which makes publishing idempotent. Throws IllegalArgumentException if the result is
   * not a valid CloudEvent.
   */
  public static CloudEvent build(
      RunId run,
      TaskExecution execution,
      WorkflowTask.Emit task,
      Map<String, JsonNode> variables,
      Instant now) {
    JsonNode with = Expressions.evaluateTemplate(task.event(), execution.input(), variables);
    Map<String, String> extensions = new HashMap<>();
    Set<String> nonTextual = new HashSet<>();
    for (var entry : with.properties()) {
      if (!ATTRIBUTES.contains(entry.getKey()) && !entry.getValue().isNull()) {
        extensions.put(entry.getKey(), extension(entry.getKey(), entry.getValue()));
        if (!entry.getValue().isTextual()) {
          nonTextual.add(entry.getKey());
        }
      }
    }
    return new CloudEvent(
        text(with, "id").orElse(run.id() + "-" + execution.id()),
        text(with, "source").orElse("urn:signalbox:run:" + run.id()),
        text(with, "type")
            .orElseThrow(
                () ->
                    new IllegalArgumentException("An event needs a type, which must be a string.")),
        text(with, "subject"),
        text(with, "time").map(CloudEventBuilder::time).orElse(now),
        Optional.of(text(with, "datacontenttype").orElse("application/json")),
        extensions,
        with.path("data").isMissingNode() ? NullNode.getInstance() : with.path("data"),
        Optional.of(nonTextual));
  }

  private static Optional<String> text(JsonNode with, String name) {
    JsonNode value = with.path(name);
    if (value.isMissingNode() || value.isNull()) {
      return Optional.empty();
    }
    String text = value.asText();
    if (value.isContainerNode()
        || text.isEmpty()
        || text.length() > MAX_LENGTH
        || text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException(
          "An event's %s must be text of 1 to %d characters.".formatted(name, MAX_LENGTH));
    }
    return Optional.of(text);
  }

  private static String extension(String name, JsonNode value) {
    if (!EXTENSION_NAME.matcher(name).matches() || value.isContainerNode()) {
      throw new IllegalArgumentException(
          "'%s' is not a valid extension attribute. Its name may contain lowercase letters and digits,"
                  .formatted(name)
              + " and its value must be a string, a number or a boolean.");
    }
    return value.asText();
  }

  private static Instant time(String text) {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("An event's time is not RFC 3339: " + text, e);
    }
  }
}
