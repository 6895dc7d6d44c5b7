package io.signalbox.protocol.run;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.ApprovalPreview;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.policy.TaintAdvice;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes what an approval asks for as plain text, for notifications and approval links. No
 * character in it is invisible, so an approver reads exactly what would be executed.
 */
public final class ApprovalText {
  /** The warning on an open request that is older than a restore of the database. */
  public static final String RESTORE_WARNING =
      "This request may have been decided before. The database was restored, and later decisions were lost. Ask the other approvers before you decide.";

  /** Control and format characters, unusual spaces, variation selectors and blank fillers. */
  private static final Pattern INVISIBLE =
      Pattern.compile(
          "[\\p{C}\\p{Z}\\u034f\\u115f\\u1160\\u2800\\u3164\\uffa0\\ufe00-\\ufe0f"
              + "\\x{e0100}-\\x{e01ef}&&[^ \\n\\t]]");

  private static final DateTimeFormatter MINUTE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm 'UTC'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** The field of a call's details that has the evaluated {@code approval} of its task. */
  private static final String DECLARED_FIELD = "declaredApproval";

  /** Masks with only separators between them, in JSON. They stand for one unclear value. */
  public static final String DIVIDED_MASK_REGEX =
      "__masked__(?:u0026|[;|&`()<>/?#\\\\]){1,512}+__masked__";

  private static final Pattern DIVIDED_MASK = Pattern.compile(DIVIDED_MASK_REGEX);

  /** The warning about a mask that may hide content. */
  public static final String MASK_WARNING =
      "A masked value may hide more than a credential, such as a further parameter or command. The hidden text is approved too.";

  /** The command line's advice on a job's call that may repeat an earlier one. */
  public static final String REPEAT_ADVICE =
      "Approve the call to make it. To return the result of an earlier call that succeeded, reject this one with --earlier-call NUMBER. A decision covers only these arguments. If they differ in every attempt, as a random ID or a time does, correct the code first, or you will be asked again.";

  private ApprovalText() {}

  /**
   * Returns whether a mask in a masked approval may cover more than a credential, such as a further
   * parameter or command.
   */
  public static boolean mayHideContent(ApprovalView approval) {
    JsonNode details =
        approval.tool().isPresent() ? approval.details().path(DECLARED_FIELD) : details(approval);
    return Stream.concat(approval.arguments().stream(), Stream.of(details))
        .anyMatch(it -> DIVIDED_MASK.matcher(it.toString()).find());
  }

  /** Returns a local call's arguments and a task's details line by line, and the rest as JSON. */
  public static String of(ApprovalView approval) {
    return describe(approval, false, it -> it);
  }

  /** Writes the approval after passing each value that it shows through {@code shorten}. */
  static String describe(
      ApprovalView approval, boolean asOutline, UnaryOperator<JsonNode> shorten) {
    String content = content(approval, asOutline, shorten);
    return mayHideContent(approval) ? MASK_WARNING + "\n\n" + content : content;
  }

  private static String content(
      ApprovalView approval, boolean asOutline, UnaryOperator<JsonNode> shorten) {
    if (approval.tool().isPresent() && approval.arguments().isPresent()) {
      return ofCall(approval.arguments().get(), approval.details(), asOutline, shorten);
    }
    StringJoiner text = new StringJoiner("\n");
    // The details are the gateway's own only if the preview has the workflow's data.
    if (preview(approval).flatMap(ApprovalPreview::data).isPresent()) {
      warnings(approval.details(), shorten).forEach(text::add);
    }
    text.add(outline(shorten.apply(details(approval))));
    approval
        .arguments()
        .map(shorten)
        .ifPresent(
            data -> {
              data.forEachEntry((name, value) -> text.add(field(label(name), value)));
              if (!data.isObject()) {
                text.add(field("Data", data));
              }
            });
    return text.toString().strip();
  }

  private static JsonNode details(ApprovalView approval) {
    Optional<ApprovalPreview> preview = preview(approval);
    JsonNode details = preview.flatMap(ApprovalPreview::data).orElse(approval.details());
    List<String> hidden = preview.map(ApprovalPreview::hiddenDetails).orElse(List.of());
    return details instanceof ObjectNode fields
        ? Json.object().<ObjectNode>setAll(fields).remove(hidden)
        : details;
  }

  /** Returns what each decision causes. A question and a guardrail's review have no preview. */
  public static Optional<ApprovalPreview> preview(ApprovalView approval) {
    if (approval.tool().isEmpty()) {
      return approval.terms().flatMap(ApprovalPreview::read);
    }
    String approved =
        approval.concernsLocalCall()
            ? "The client gets the call of %s and executes it."
            : "The call of %s is sent with these arguments, if the other rules allow it.";
    return Optional.of(approved.formatted(approval.tool().get()))
        .filter(_ -> HoldReason.of(approval) == HoldReason.Review.POLICY)
        .map(it -> new ApprovalPreview(it, describeRejection(approval), Optional.empty()));
  }

  private static String describeRejection(ApprovalView approval) {
    boolean replacesUnmade =
        approval
            .details()
            .path(ApprovalView.EARLIER_CALLS_FIELD)
            .valueStream()
            .anyMatch(it -> it.path("state").asText().equals(CallState.HELD.text()));
    return replacesUnmade
        ? "The call is not made. Neither is an earlier call that has not begun, even if it was approved, unless the agent requests it again."
        : "The call is not made.";
  }

  /** Returns the reason of each rule that holds a call, by the rule's name, and any advice. */
  public static Map<String, String> reasons(ApprovalView approval) {
    Map<String, String> reasons = new LinkedHashMap<>();
    approval
        .tool()
        .flatMap(_ -> approval.termsOrDefault().why())
        .ifPresent(it -> it.forEachEntry((rule, why) -> reasons.put(rule, why.asText())));
    // A rule without a reason has only its own name.
    reasons.replaceAll((rule, why) -> why.equals("rule " + rule) ? "It needs approval." : why);
    approval
        .tool()
        .flatMap(_ -> TaintAdvice.read(approval.details()))
        .ifPresent(it -> reasons.put("To be asked less often", it.text()));
    return reasons;
  }

  /** Returns what each decision on an open request causes, by its label. */
  public static Map<String, String> effects(ApprovalView approval) {
    Map<String, String> effects = new LinkedHashMap<>();
    preview(approval)
        .filter(_ -> approval.status().equals("open"))
        .ifPresent(
            it -> {
              effects.put("If approved", oneLine(it.ifApproved()));
              effects.put("If rejected", oneLine(it.ifRejected()));
            });
    return effects;
  }

  /** Returns the minute in which the request expires. */
  public static String deadline(ApprovalView approval) {
    return approval.expires().map(ApprovalText::minute).orElse("none");
  }

  public static String minute(Instant time) {
    return MINUTE.format(time);
  }

  /** Names the requester and a call's end user, and says whether the call was confirmed. */
  public static String requester(ApprovalView approval) {
    JsonNode details = approval.tool().isPresent() ? approval.details() : Json.object();
    JsonNode endUser = details.path(ApprovalView.END_USER_FIELD);
    return approval.requestedBy()
        + (endUser.isTextual() ? " for the end user " + json(endUser) : "")
        + (details.path(ApprovalView.CONFIRMED_FIELD).asBoolean()
            ? ", who confirmed the call"
            : "");
  }

  /** Returns the request that led to the held call, if the approval has one. */
  public static Optional<UserRequest> userRequest(ApprovalView approval) {
    return approval
        .tool()
        .flatMap(_ -> UserRequest.read(approval.details()))
        .map(it -> new UserRequest(reveal(it.text().replace("\r\n", "\n")), it.untrusted()));
  }

  /** The caller chooses the arguments and their order, so they come last. */
  static String ofCall(
      JsonNode given, JsonNode details, boolean asOutline, UnaryOperator<JsonNode> shorten) {
    List<String> lines = warnings(details, shorten);
    facts(details, shorten).forEach(lines::add);
    JsonNode declared = details.path(DECLARED_FIELD);
    Optional.of(declared.isPojo() ? declared : declared.path("details"))
        .filter(it -> !it.isMissingNode() && !it.isNull())
        .map(shorten)
        .map(it -> it.isObject() ? outline(it) : field("Details", it))
        .ifPresent(lines::add);
    if (!lines.isEmpty()) {
      lines.add("\nArguments:");
    }
    JsonNode arguments = shorten.apply(given);
    if (details.path(ApprovalView.LOCAL_FIELD).asBoolean() && !arguments.isEmpty()) {
      arguments.forEachEntry((name, value) -> lines.add(field(name, value)));
      details
          .optional("toolNamespace")
          .map(it -> "\n" + field("The tool is in the namespace", shorten.apply(it)))
          .ifPresent(lines::add);
      details
          .optional("workingDirectory")
          .map(it -> "\n" + field("The client runs this in", shorten.apply(it)))
          .ifPresent(lines::add);
    } else {
      lines.add(asOutline && arguments.isObject() ? outline(arguments) : json(arguments));
    }
    return String.join("\n", lines);
  }

  private static List<String> warnings(JsonNode details, UnaryOperator<JsonNode> shorten) {
    List<String> lines = new ArrayList<>();
    if (details.path(ApprovalView.RETRIED_FIELD).asBoolean()) {
      lines.add("The workflow is retrying. An earlier attempt may already have sent this call.");
    }
    if (!details.path(ApprovalView.EARLIER_CALLS_FIELD).isEmpty()) {
      lines.add("This call may repeat an earlier call of its job.");
    }
    for (JsonNode vote : details.path(ApprovalView.EARLIER_DECISIONS_FIELD)) {
      String verb =
          vote.has("arguments")
              ? "changed"
              : vote.path("decision").asText().equals("reject") ? "rejected" : "approved";
      lines.add(oneLine("%s %s this call earlier.".formatted(vote.path("by").asText(), verb)));
    }
    details
        .path(ApprovalView.LAST_EDIT_FIELD)
        .optional("by")
        .ifPresent(it -> lines.add(oneLine(it.asText() + " has edited the arguments.")));
    details
        .optional(ApprovalView.ARGUMENT_ERRORS_FIELD)
        .map(shorten)
        .map(it -> field("As requested, the arguments do not fit the tool's schema", it))
        .ifPresent(lines::add);
    CallWait.steeredFindings(details)
        .flatMap(it -> Stream.ofNullable(it.get("passage")))
        .distinct()
        .forEach(it -> lines.add(field("Untrusted text that steered the call", shorten.apply(it))));
    return lines;
  }

  private static String outline(JsonNode value) {
    return value.isObject() ? outline(value, "") : inline(value);
  }

  /** Writes a line for each fact, with the value that the previous request showed instead. */
  private static Stream<String> facts(JsonNode details, UnaryOperator<JsonNode> shorten) {
    JsonNode previous = details.path(ApprovalView.PREVIOUS_FACTS_FIELD);
    JsonNode facts = shorten.apply(details.path(ApprovalView.FACTS_FIELD));
    if (facts.isTextual()) {
      return Stream.of("Facts: " + inline(facts));
    }
    return facts
        .propertyStream()
        .flatMap(
            policy ->
                policy
                    .getValue()
                    .propertyStream()
                    .map(
                        it ->
                            "Fact "
                                + it.getKey()
                                + ": "
                                + inline(it.getValue())
                                + previous
                                    .path(policy.getKey())
                                    .optional(it.getKey())
                                    .map(was -> " (was " + inline(shorten.apply(was)) + ")")
                                    .orElse("")))
        .map(ApprovalText::oneLine)
        .distinct();
  }

  /** Writes a line for each field, and an indented one for each of its fields or items. */
  private static String outline(JsonNode object, String indent) {
    StringJoiner text = new StringJoiner("\n");
    for (var field : object.properties()) {
      JsonNode value = field.getValue();
      String name = indent + label(field.getKey()) + ":";
      if (value.asText().contains("\n")) {
        String marked = field(label(field.getKey()), value);
        text.add(indent + marked.replace("\n", "\n" + indent));
      } else if (value.isEmpty()) {
        text.add(name + " " + inline(value));
      } else if (value.isObject()) {
        text.add(name).add(outline(value, indent + "  "));
      } else {
        text.add(name);
        value.forEach(item -> text.add(indent + "- " + inline(item)));
      }
    }
    return text.toString();
  }

  /** Writes a name such as {@code pullRequest} or {@code owner_team} as words. */
  public static String label(String name) {
    if (!name.matches("[a-z]\\w*")) {
      return oneLine(name);
    }
    String words = name.replaceAll("_|(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    return Character.toUpperCase(words.charAt(0)) + words.substring(1);
  }

  private static String inline(JsonNode value) {
    if (value.isValueNode()) {
      return oneLine(value.asText());
    }
    StringJoiner text = new StringJoiner(", ").setEmptyValue("none");
    value.forEachEntry((name, it) -> text.add(label(name) + ": " + nested(it)));
    if (value.isArray()) {
      value.forEach(it -> text.add(nested(it)));
    }
    return text.toString();
  }

  private static String nested(JsonNode value) {
    return value.isContainerNode() ? "(" + inline(value) + ")" : inline(value);
  }

  /** Returns a text without invisible characters and line breaks, so it cannot add a line. */
  public static String oneLine(String text) {
    return reveal(text).replace("\n", "<U+000A>");
  }

  /** Every line of a value is marked, so that none of them can pass for another argument. */
  private static String field(String name, JsonNode value) {
    String text = value.isTextual() ? reveal(value.textValue()) : json(value);
    return oneLine(name) + ":\n| " + text.replace("\n", "\n| ");
  }

  private static String reveal(String text) {
    return INVISIBLE
        .matcher(text)
        .replaceAll(it -> "<U+%04X>".formatted(it.group().codePointAt(0)));
  }

  /** Returns a value as JSON, with an escape for each invisible character. */
  public static String json(JsonNode value) {
    try {
      String text =
          Json.MAPPER
              .writerWithDefaultPrettyPrinter()
              .writeValueAsString(value)
              .replace("\r\n", "\n");
      return INVISIBLE.matcher(text).replaceAll(it -> escape(it.group()));
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String escape(String text) {
    return text.chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining());
  }
}
