package io.signalbox.protocol.support.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.ValidationError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A part of a valid definition that has no effect, or that removes a protection. Saving it gets a
 * warning, and the safe defaults refuse it if it is certainly a mistake.
 *
 * @param isCertain false if an author can mean it
 */
public record Slip(String pointer, String message, boolean isCertain) {
  private static final int MAX_SLIPS = 20;
  private static final int MAX_DEPTH = 32;

  /**
   * The fields that protect calls, each with the test that tells its value from data of that name.
   */
  private static final Map<String, Predicate<JsonNode>> SAFEGUARDS =
      Map.ofEntries(
          Map.entry("approvers", Slip::listsPrincipals),
          Map.entry("neverBy", Slip::listsPrincipals),
          Map.entry(
              "approval",
              hasAny(
                  "approvers",
                  "quorum",
                  "expires",
                  "escalate",
                  "notify",
                  "reasonRequired",
                  "excludeOwner",
                  "delegable")),
          Map.entry(
              "action",
              it ->
                  it.at("/identity/0").asText().startsWith("/")
                      || it.path("amount").asText().startsWith("/")),
          Map.entry(
              "taint",
              hasAny(
                  "results",
                  "trustedFields",
                  "sensitive",
                  "outside",
                  "arguments",
                  "onTainted",
                  "knownRecipients")),
          Map.entry("escalate", it -> it.path(0).has("to")),
          Map.entry("onUnknownOutcome", JsonNode::isTextual),
          Map.entry("onReject", JsonNode::isTextual),
          Map.entry("failsWhen", JsonNode::isTextual),
          Map.entry("compensate", JsonNode::isArray),
          Map.entry("editable", JsonNode::isArray),
          Map.entry("guardrails", JsonNode::isArray),
          Map.entry("confirm", JsonNode::booleanValue),
          Map.entry("quorum", JsonNode::isInt),
          Map.entry("reasonRequired", JsonNode::booleanValue));

  /** Services take parameters of these names too. */
  private static final Set<String> ALSO_DATA =
      Set.of("confirm", "quorum", "editable", "guardrails", "reasonRequired");

  /** The safeguards that a new version must not omit, each with the value that removes it. */
  private static final Map<String, String> REMOVALS =
      new TreeMap<>(Map.of("approvers", "[]", "action", "null", "confirm", "false"));

  private static boolean listsPrincipals(JsonNode value) {
    return (value.isArray() ? value.path(0) : value).asText().matches("(role|user):.+");
  }

  private static Predicate<JsonNode> hasAny(String... fields) {
    return it -> Stream.of(fields).anyMatch(it::has);
  }

  /** Returns a slip that is certainly a mistake. */
  public static Slip of(ValidationError finding) {
    return new Slip(finding.pointer(), finding.message(), true);
  }

  /**
   * Finds the safeguards inside a value that takes any fields, such as a schema or a request's
   * body.
   *
   * @param isSent whether the value is sent to a service, which may expect such a field
   */
  public static List<Slip> findMisplaced(String pointer, JsonNode value, boolean isSent) {
    List<Slip> found = new ArrayList<>();
    findMisplaced(JsonPointer.compile(pointer), value, isSent, 0, found);
    return found;
  }

  private static void findMisplaced(
      JsonPointer at, JsonNode value, boolean isSent, int depth, List<Slip> found) {
    if (depth == MAX_DEPTH || found.size() >= MAX_SLIPS) {
      return;
    }
    for (int i = 0; value.isArray() && i < value.size(); i++) {
      findMisplaced(at.appendIndex(i), value.get(i), isSent, depth + 1, found);
    }
    for (var field : value.properties()) {
      JsonPointer own = at.appendProperty(field.getKey());
      if (SAFEGUARDS.getOrDefault(field.getKey(), _ -> false).test(field.getValue())) {
        String message =
            "protects nothing at this place; check the indentation of " + field.getKey();
        found.add(
            new Slip(own.toString(), message, !(isSent && ALSO_DATA.contains(field.getKey()))));
      } else {
        findMisplaced(own, field.getValue(), isSent, depth + 1, found);
      }
    }
  }

  /**
   * Finds the safeguards of a tool, or of its overrides under {@code tools}, that a new version
   * omits instead of removing them explicitly.
   *
   * @param remains whether the tool of an override still exists
   */
  public static List<Slip> findDropped(JsonNode before, JsonNode after, Predicate<String> remains) {
    Stream<JsonPointer> overrides =
        before
            .path("tools")
            .propertyStream()
            .map(Map.Entry::getKey)
            .filter(remains)
            .map(JsonPointer.compile("/tools")::appendProperty);
    List<Slip> dropped = new ArrayList<>();
    for (JsonPointer tool : Stream.concat(Stream.of(JsonPointer.empty()), overrides).toList()) {
      REMOVALS.forEach(
          (field, removal) -> {
            JsonNode given = after.at(tool).path(field);
            boolean isOmitted =
                given.isMissingNode() || (given.isNull() && !removal.equals("null"));
            if (isOmitted
                && SAFEGUARDS.getOrDefault(field, _ -> false).test(before.at(tool).path(field))) {
              String message =
                  "is missing, although the previous version has this safeguard; restore it, or write '%s: %s' to remove it"
                      .formatted(field, removal);
              dropped.add(new Slip(tool.appendProperty(field).toString(), message, true));
            }
          });
    }
    return dropped;
  }

  /** Returns the slips that the safe defaults refuse. */
  public static List<ValidationError> certainOf(List<Slip> slips) {
    return slips.stream().filter(Slip::isCertain).map(Slip::toError).toList();
  }

  /** Throws the refusal of the safe defaults if one of the slips is certain. */
  public static void refuse(List<Slip> slips) {
    List<ValidationError> errors = certainOf(slips);
    if (!errors.isEmpty()) {
      String detail =
          "The safe defaults refuse this definition: %s %s"
              .formatted(errors.getFirst().pointer(), errors.getFirst().message());
      throw new RefusalException(new Refusal.Invalid(detail, errors));
    }
  }

  /** Returns the slip as responses show a warning or an error. */
  public ValidationError toError() {
    return new ValidationError(pointer, message);
  }
}
