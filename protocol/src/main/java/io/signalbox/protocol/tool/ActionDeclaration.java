package io.signalbox.protocol.tool;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Says which arguments of a tool identify the object of its effect, and which one is its amount.
 *
 * @param identity JSON pointers into the arguments
 * @param amount a JSON pointer into the arguments
 * @param unit the amount's unit, or a JSON pointer to it
 * @param name a name under which several tools share their identities
 */
public record ActionDeclaration(
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> identity,
    Optional<String> amount,
    Optional<String> unit,
    Optional<String> name) {
  /** Matches a pseudonym, which differs between runs and so cannot be part of an identity. */
  public static final Pattern PSEUDONYM = Pattern.compile("\\[[A-Z-]{2,24}_[0-9a-z]{10}\\]");

  public static final String FIELD = "action";

  private static final int MAX_POINTERS = 8;
  private static final Pattern POINTER = Pattern.compile("(?!.*~(?![01]))/.{1,200}");
  private static final String POINTER_RULE = "must be a JSON pointer, such as /orderId";
  private static final Pattern UNIT = Pattern.compile("[\\p{L}\\p{Sc}0-9_-]{1,16}");
  private static final Pattern UNIT_OR_POINTER = Pattern.compile(UNIT + "|" + POINTER);
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,127}");
  private static final String INDIRECT = "\\$ref|(all|any|one)Of|patternProperties";

  /** The limits keep a number's text and its sums small. */
  private static final Pattern NUMBER =
      Pattern.compile("[+-]?\\d{1,40}(\\.\\d{1,40})?([eE][+-]?\\d{1,2})?");

  @JsonCreator
  public ActionDeclaration {
    identity = identity == null ? List.of() : List.copyOf(identity);
  }

  /** Reads the field {@code action} of a tool or of an override for one. */
  public static Optional<ActionDeclaration> parse(JsonFieldReader tool) {
    if (tool.object(FIELD).isEmpty()) {
      return Optional.empty();
    }
    JsonFieldReader fields = tool.nestedObject(FIELD);
    List<String> identity = fields.texts("identity");
    if (identity.size() > MAX_POINTERS) {
      fields.addError("identity", "may have at most " + MAX_POINTERS + " entries");
    } else if (!identity.stream().allMatch(POINTER.asMatchPredicate())) {
      fields.addError("identity", "has an invalid entry; each " + POINTER_RULE);
    }
    Optional<String> amount = fields.matching("amount", POINTER, POINTER_RULE);
    if (identity.isEmpty() && fields.any("amount").isEmpty()) {
      tool.addError(FIELD, "must have an identity, an amount or both");
    }
    String unitRequirement = "must be a unit such as USD, or a JSON pointer such as /currency";
    Optional<String> unit = fields.matching("unit", UNIT_OR_POINTER, unitRequirement);
    Optional<String> name =
        fields.matching("name", NAME, "must be a name of letters, digits, '.', '_' and '-'");
    if (unit.isPresent() && amount.isEmpty()) {
      fields.addError("unit", "needs an amount");
    }
    if (name.isPresent() && identity.isEmpty()) {
      fields.addError("name", "needs an identity");
    }
    return Optional.of(new ActionDeclaration(identity, amount, unit, name));
  }

  /**
   * Returns a call's identity in a form that ignores case, outer spaces and the spelling of
   * numbers. It is absent if a part is missing, or is a pseudonym, which differs from run to run.
   */
  public Optional<JsonNode> identityOf(JsonNode arguments) {
    ArrayNode parts = Json.object().arrayNode();
    for (String pointer : identity) {
      JsonNode part = arguments.at(pointer);
      boolean isEmpty = part.isContainerNode() ? part.isEmpty() : part.asText("").isBlank();
      if (isEmpty || PSEUDONYM.matcher(part.toString()).find()) {
        return Optional.empty();
      }
      parts.add(normalize(part));
    }
    return Optional.<JsonNode>of(parts).filter(it -> !it.isEmpty());
  }

  /**
   * Returns a call's amount, if it is a number or a numeric text, is not negative, and has its
   * unit.
   */
  public Optional<BigDecimal> amountOf(JsonNode arguments) {
    return amount
        .map(arguments::at)
        .flatMap(ActionDeclaration::number)
        .filter(it -> it.signum() >= 0 && unit.isPresent() == !unitOf(arguments).isEmpty());
  }

  /** Returns the unit of a call's amount in upper case, or an empty text if it has none. */
  public String unitOf(JsonNode arguments) {
    return unit.map(it -> it.startsWith("/") ? arguments.at(it).asText("").strip() : it)
        .filter(UNIT.asMatchPredicate())
        .orElse("")
        .toUpperCase(Locale.ROOT);
  }

  /** Warns in a response about each pointer of the action at {@code at} that the schema lacks. */
  public static ObjectNode addWarnings(ObjectNode response, JsonPointer at, JsonNode schema) {
    JsonPointer field = at.appendProperty(FIELD);
    JsonNode action = response.at(field);
    Stream.concat(
            action.path("identity").valueStream(),
            Stream.of(action.path("amount"), action.path("unit")))
        .filter(
            it -> it.asText().startsWith("/") && lacks(schema, JsonPointer.compile(it.asText())))
        .map(it -> "names " + it.asText() + ", which the tool's schema does not have")
        .map(message -> new ValidationError(field.toString(), message))
        .forEach(it -> response.withArrayProperty("warnings").add(Json.tree(it)));
    return response;
  }

  /** A schema that lists no properties, or that has further ones elsewhere, may have any. */
  private static boolean lacks(JsonNode schema, JsonPointer path) {
    if (path.matches() || schema.propertyStream().anyMatch(it -> it.getKey().matches(INDIRECT))) {
      return false;
    }
    JsonNode property = schema.path("properties").get(path.getMatchingProperty());
    JsonNode next = property == null && path.mayMatchElement() ? schema.get("items") : property;
    return next == null ? schema.has("properties") : lacks(next, path.tail());
  }

  private static JsonNode normalize(JsonNode value) {
    if (value.isArray()) {
      return Json.object()
          .arrayNode()
          .addAll(value.valueStream().map(ActionDeclaration::normalize).toList());
    }
    if (value.isObject()) {
      ObjectNode fields = Json.object();
      value.properties().forEach(it -> fields.set(it.getKey(), normalize(it.getValue())));
      return fields;
    }
    return TextNode.valueOf(
        number(value)
            .map(it -> it.stripTrailingZeros().toPlainString())
            .orElseGet(() -> value.asText().strip().toLowerCase(Locale.ROOT)));
  }

  private static Optional<BigDecimal> number(JsonNode value) {
    return Optional.of(value.asText().strip())
        .filter(NUMBER.asMatchPredicate())
        .map(BigDecimal::new);
  }
}
