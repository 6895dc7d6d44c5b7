package io.signalbox.scim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.scim.ScimResponses;
import io.signalbox.protocol.Json;
import io.signalbox.scim.ScimAttribute.Trait;
import io.signalbox.scim.ScimAttribute.ValueType;
import io.signalbox.scim.ScimFilter.Step;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Applies a PATCH request (RFC 7644, section 3.5.2) to a resource. It also accepts the forms that
 * Entra ID and Okta send. All methods are pure.
 */
final class ScimPatch {
  private enum Operation {
    ADD,
    REPLACE,
    REMOVE
  }

  /** Returns the normalized resource after all operations. */
  static ObjectNode apply(ScimAttribute schema, ObjectNode resource, JsonNode request) {
    JsonNode operations = field(request, "Operations");
    if (!operations.isArray() || operations.isEmpty()) {
      throw ScimResponses.badRequest(
          "invalidSyntax", "Operations must list at least one operation.");
    }
    ObjectNode result = resource.deepCopy();
    for (JsonNode item : operations) {
      Operation operation = parseOperation(field(item, "op").asText());
      String path = field(item, "path").asText("");
      JsonNode value = field(item, "value").deepCopy();
      if (operation != Operation.REMOVE
          && (path.isEmpty() ? !value.isObject() : value.isMissingNode())) {
        throw ScimResponses.badRequest(
            "invalidValue", "The operation needs a value, which is an object if it has no path.");
      }
      if (!path.isEmpty()) {
        List<Step> steps = ScimFilterParser.parsePath(path, schema);
        if (steps.getFirst().attribute().is(Trait.READ_ONLY)) {
          throw ScimResponses.badRequest("mutability", "The attribute " + path + " is read-only.");
        }
        change(result, steps, operation, value);
      } else if (operation == Operation.REMOVE) {
        throw ScimResponses.badRequest("noTarget", "The operation remove needs a path.");
      } else {
        value.forEachEntry((name, it) -> change(result, pathOf(schema, name, it), operation, it));
      }
    }
    for (ScimAttribute attribute : schema.children()) {
      if (attribute.is(Trait.IDENTIFYING) && !result.has(attribute.name())) {
        throw ScimResponses.badRequest(
            "mutability",
            "The attribute " + attribute.name() + " is required. Replace it instead.");
      }
    }
    return schema.normalizeObject(result);
  }

  /** Entra ID uses paths as the names in a value. Okta repeats the read-only ID there. */
  private static List<Step> pathOf(ScimAttribute schema, String name, JsonNode value) {
    boolean isWholeExtension =
        value.isObject()
            && schema.child(name).isSchema()
            && schema.children().stream().noneMatch(it -> name.startsWith(it.name() + ":"))
            && !name.startsWith(schema.name());
    return isWholeExtension
            || (name.matches("\\w+") && ScimFilterParser.splitName(name, schema).size() == 1)
        ? List.of(new Step(schema.child(name)))
        : ScimFilterParser.parsePath(name, schema);
  }

  private static void change(
      ObjectNode parent, List<Step> path, Operation operation, JsonNode value) {
    Step step = path.getFirst();
    String name = step.attribute().name();
    List<Step> rest = path.subList(1, path.size());
    if (step.attribute().is(Trait.MULTI_VALUED) || step.filter().isPresent()) {
      ArrayNode list = parent.path(name) instanceof ArrayNode it ? it : parent.putArray(name);
      if (rest.isEmpty() && step.filter().isEmpty()) {
        changeList(list, step.attribute(), operation, value);
      } else {
        changeElements(list, step, rest, operation, value);
      }
    } else if (!rest.isEmpty()) {
      change(objectAt(parent, name), rest, operation, value);
    } else if (operation == Operation.REMOVE) {
      parent.remove(name);
    } else if (value.isObject()) {
      merge(objectAt(parent, name), step.attribute(), value);
    } else {
      // Entra ID wraps a manager in a list.
      boolean isWrapped =
          step.attribute().type() == ValueType.COMPLEX && value.isArray() && value.size() == 1;
      parent.set(name, isWrapped ? value.get(0) : value);
    }
  }

  private static void changeList(
      ArrayNode list, ScimAttribute attribute, Operation operation, JsonNode value) {
    List<JsonNode> given =
        attribute.normalize(value).stream().flatMap(JsonNode::valueStream).toList();
    if (operation == Operation.REMOVE && !value.isMissingNode() && !value.isNull()) {
      // Entra ID names the members to remove in the value. The others must stay.
      Set<JsonNode> removed = given.stream().map(ScimPatch::identity).collect(Collectors.toSet());
      list.removeIf(it -> removed.contains(identity(it)));
      return;
    }
    if (operation != Operation.ADD) {
      list.removeAll();
    }
    given.forEach(it -> keepOnlyPrimary(list.add(it), it));
  }

  private static JsonNode identity(JsonNode element) {
    return element.has("value") ? element.get("value") : element;
  }

  private static void changeElements(
      ArrayNode list, Step step, List<Step> rest, Operation operation, JsonNode value) {
    if (operation == Operation.REMOVE && rest.isEmpty()) {
      list.removeIf(step::selects);
      return;
    }
    if (operation != Operation.REMOVE && list.valueStream().noneMatch(step::selects)) {
      list.add(newElement(step, !rest.isEmpty() || operation == Operation.ADD));
    }
    for (JsonNode selected : list.valueStream().filter(step::selects).toList()) {
      if (selected instanceof ObjectNode element) {
        if (rest.isEmpty()) {
          merge(element, step.attribute(), step.attribute().normalizeObject(value));
        } else {
          change(element, rest, operation, value);
        }
        keepOnlyPrimary(list, element);
      }
    }
  }

  /** Entra ID sets {@code emails[type eq "work"].value} also for a user without such an address. */
  private static ObjectNode newElement(Step step, boolean mayCreate) {
    ObjectNode element = Json.object();
    step.filter().stream()
        .flatMap(it -> it.equalities().stream())
        .forEach(it -> element.set(it.attribute().name(), it.value()));
    if (!mayCreate || !step.selects(element)) {
      throw ScimResponses.badRequest(
          "noTarget", "No element of " + step.attribute().name() + " matches the path's filter.");
    }
    return element;
  }

  private static void keepOnlyPrimary(ArrayNode list, JsonNode changed) {
    if (changed.path("primary").asBoolean()) {
      for (JsonNode other : list) {
        if (!other.equals(changed) && other.has("primary")) {
          ((ObjectNode) other).put("primary", false);
        }
      }
    }
  }

  private static void merge(ObjectNode target, ScimAttribute attribute, JsonNode value) {
    value.forEachEntry((name, it) -> target.set(attribute.child(name).name(), it));
  }

  private static ObjectNode objectAt(ObjectNode parent, String name) {
    return parent.path(name) instanceof ObjectNode it ? it : parent.putObject(name);
  }

  private static Operation parseOperation(String text) {
    try {
      return Operation.valueOf(text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException _) {
      throw ScimResponses.badRequest(
          "invalidSyntax", "The op \"" + text + "\" must be add, replace or remove.");
    }
  }

  /** Returns a field of a SCIM message, whose names are not case-sensitive. */
  static JsonNode field(JsonNode message, String name) {
    var matching = message.propertyStream().filter(it -> it.getKey().equalsIgnoreCase(name));
    return matching.map(Map.Entry::getValue).findFirst().orElseGet(() -> message.path(name));
  }
}
