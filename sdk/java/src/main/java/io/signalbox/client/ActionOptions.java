package io.signalbox.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The restrictions that an action adds to the gateway's rules. Each method returns a copy. */
public final class ActionOptions {
  public static final ActionOptions DEFAULT =
      new ActionOptions(ClientJson.convert(Map.of(), ObjectNode.class), List.of(), null);

  final ObjectNode description;
  final List<Class<?>> cleanFailures;
  final @Nullable String key;

  private ActionOptions(
      ObjectNode description, List<Class<?>> cleanFailures, @Nullable String key) {
    this.description = description;
    this.cleanFailures = cleanFailures;
    this.key = key;
  }

  /** Requires an approval by one of these, such as {@code role:finance}. */
  public ActionOptions approvers(String... approvers) {
    return with("approval", Map.of("approvers", approvers));
  }

  /** Names the object of the effect by JSON pointers. A second call for it asks a person. */
  public ActionOptions identity(String... pointers) {
    return with("action", Map.of("identity", pointers));
  }

  /** Lets an interrupted call run again under its idempotency key without asking a person. */
  public ActionOptions idempotent() {
    return with("idempotent", true);
  }

  /** Keeps approvers from changing these arguments. */
  public ActionOptions readOnly(String... arguments) {
    return with("readOnly", arguments);
  }

  /** Sets how long the process may be silent before the outcome is unknown. */
  public ActionOptions lease(Duration lease) {
    return with("leaseSeconds", lease.toSeconds());
  }

  /** Names a step, which takes effect once in the job. */
  public ActionOptions key(String step) {
    return new ActionOptions(description, cleanFailures, step);
  }

  /** Adds an exception which proves that the function had no effect. */
  public ActionOptions cleanFailure(Class<? extends Exception> type) {
    return new ActionOptions(
        description, Stream.concat(cleanFailures.stream(), Stream.of(type)).toList(), key);
  }

  /** Sets any field of the action's description. An object is added to an earlier one. */
  public ActionOptions with(String field, Object value) {
    ObjectNode copy = description.deepCopy();
    JsonNode json = ClientJson.convert(value, JsonNode.class);
    if (copy.get(field) instanceof ObjectNode earlier && json instanceof ObjectNode more) {
      earlier.setAll(more);
    } else {
      copy.set(field, json);
    }
    return new ActionOptions(copy, cleanFailures, key);
  }
}
