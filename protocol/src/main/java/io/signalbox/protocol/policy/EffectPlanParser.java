package io.signalbox.protocol.policy;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ValidationError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads a plan from JSON. It accepts no unknown field, so that a typing error permits nothing. */
public final class EffectPlanParser {
  private static final int MAX_EFFECTS = 50;
  private static final int MAX_TIMES = 1_000;
  private static final int MAX_VALUES = 100;
  private static final int MAX_TEXT_LENGTH = 2_000;
  private static final Pattern TOOL = Pattern.compile("[A-Za-z0-9._:-]{1,128}");
  private static final Pattern TOOL_PATTERN = Pattern.compile("[A-Za-z0-9._:*-]{1,128}");

  private final List<ValidationError> errors = new ArrayList<>();

  private EffectPlanParser() {}

  /** A plan, which must not be used if there are errors. Their pointers start at the plan. */
  public record Parsed(EffectPlan plan, List<ValidationError> errors) {
    public Parsed {
      errors = List.copyOf(errors);
    }
  }

  /** Parses an object of the form {@code {effects: [...]}}. */
  public static Parsed parse(JsonNode plan) {
    EffectPlanParser parser = new EffectPlanParser();
    return new Parsed(parser.plan(plan), parser.errors);
  }

  private EffectPlan plan(JsonNode plan) {
    rejectUnknownFields(plan, "", Set.of("effects"));
    JsonNode written = plan.path("effects");
    List<EffectPlan.Effect> effects = new ArrayList<>();
    if (!written.isArray() || written.size() > MAX_EFFECTS) {
      error("/effects", "must be a list of at most " + MAX_EFFECTS + " effects");
    } else {
      written.forEach(it -> effects.add(effect(it, "/effects/" + effects.size())));
    }
    return new EffectPlan(effects);
  }

  private EffectPlan.Effect effect(JsonNode effect, String at) {
    rejectUnknownFields(effect, at, Set.of("tool", "times", "arguments"));
    if (!matches(effect.path("tool"), TOOL)) {
      error(at + "/tool", "must be the name of one tool");
    }
    JsonNode times = effect.path("times");
    if (!times.isMissingNode()
        && !(times.isIntegralNumber() && times.asDouble() >= 1 && times.asDouble() <= MAX_TIMES)) {
      error(at + "/times", "must be a whole number from 1 to " + MAX_TIMES);
    }
    JsonNode written = effect.path("arguments");
    if (!written.isMissingNode() && !(written.isObject() && written.size() <= MAX_VALUES)) {
      error(at + "/arguments", "must be an object with at most " + MAX_VALUES + " arguments");
    }
    Map<String, List<EffectPlan.Value>> arguments = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> it : written.properties()) {
      arguments.put(it.getKey(), values(it.getValue(), child(at + "/arguments", it.getKey())));
    }
    return new EffectPlan.Effect(effect.path("tool").asText(), times.asInt(1), arguments);
  }

  private List<EffectPlan.Value> values(JsonNode written, String at) {
    if (!written.isArray()) {
      return List.of(value(written, at));
    }
    if (written.isEmpty() || written.size() > MAX_VALUES) {
      error(at, "must list from 1 to " + MAX_VALUES + " values");
      return List.of();
    }
    return IntStream.range(0, written.size())
        .mapToObj(i -> value(written.get(i), at + "/" + i))
        .toList();
  }

  private EffectPlan.Value value(JsonNode written, String at) {
    if (!written.isObject()) {
      if (!written.isNumber() && !written.isBoolean() && !isText(written)) {
        error(at, "must be a text, a number, a boolean or a source such as {from: TOOL}");
      }
      return new EffectPlan.Literal(written);
    }
    rejectUnknownFields(written, at, Set.of("from", "field", "matching"));
    if (!matches(written.path("from"), TOOL_PATTERN)) {
      error(at + "/from", "must be a tool's name, in which * stands for any text, or message");
    }
    return new EffectPlan.Source(
        written.path("from").asText(), text(written, at, "field"), text(written, at, "matching"));
  }

  private Optional<String> text(JsonNode parent, String at, String name) {
    if (parent.has(name) && !isText(parent.get(name))) {
      error(child(at, name), "must be a text of 1 to " + MAX_TEXT_LENGTH + " characters");
    }
    return Optional.ofNullable(parent.path(name).textValue());
  }

  private static boolean isText(JsonNode value) {
    return value.isTextual()
        && !value.textValue().isBlank()
        && value.textValue().length() <= MAX_TEXT_LENGTH;
  }

  private static boolean matches(JsonNode value, Pattern pattern) {
    return value.isTextual() && pattern.matcher(value.textValue()).matches();
  }

  private void rejectUnknownFields(JsonNode object, String at, Set<String> known) {
    for (Map.Entry<String, JsonNode> field : object.properties()) {
      if (!known.contains(field.getKey())) {
        error(child(at, field.getKey()), "is not a known field");
      }
    }
  }

  private static String child(String at, String name) {
    return JsonPointer.compile(at).appendProperty(name).toString();
  }

  private void error(String pointer, String message) {
    errors.add(new ValidationError(pointer, message));
  }
}
