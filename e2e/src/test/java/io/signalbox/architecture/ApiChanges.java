package io.signalbox.architecture;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the changes between two OpenAPI documents that would break a client. */
final class ApiChanges {
  private static final Set<String> METHODS = Set.of("get", "put", "post", "delete", "patch");

  private final JsonNode old;
  private final JsonNode now;
  private final List<String> breaking = new ArrayList<>();
  private final Set<String> compared = new HashSet<>();

  /** Whose word a schema is: what clients send may be asked less of, what they get not. */
  private enum Side {
    SENT,
    TOLD
  }

  private ApiChanges(JsonNode old, JsonNode now) {
    this.old = old;
    this.now = now;
  }

  static List<String> breaking(JsonNode old, JsonNode now) {
    ApiChanges changes = new ApiChanges(old, now);
    old.path("paths")
        .properties()
        .forEach(
            path ->
                path.getValue().properties().stream()
                    .filter(it -> METHODS.contains(it.getKey()))
                    .forEach(it -> changes.operation(path.getKey(), it.getKey())));
    return changes.breaking;
  }

  private void operation(String path, String method) {
    String at = method + " " + path;
    JsonNode before = old.path("paths").path(path);
    JsonNode after = now.path("paths").path(path);
    if (!after.has(method)) {
      breaking.add(at + " is gone");
      return;
    }
    parameters(at, parameters(old, before, method), parameters(now, after, method));
    JsonNode sent = resolved(old, before.path(method).path("requestBody"));
    JsonNode wanted = resolved(now, after.path(method).path("requestBody"));
    if (wanted.path("required").asBoolean() && !sent.path("required").asBoolean()) {
      breaking.add(at + " needs a body");
    }
    content(at + " body", sent, wanted, Side.SENT);
    JsonNode answers = after.path(method).path("responses");
    before
        .path(method)
        .path("responses")
        .properties()
        .forEach(
            it -> {
              String where = at + " " + it.getKey();
              if (!answers.has(it.getKey())) {
                breaking.add(where + " is gone");
              } else {
                JsonNode then = resolved(now, answers.path(it.getKey()));
                content(where, resolved(old, it.getValue()), then, Side.TOLD);
              }
            });
  }

  private static List<JsonNode> parameters(JsonNode document, JsonNode path, String method) {
    List<JsonNode> all = new ArrayList<>();
    path.path("parameters").forEach(it -> all.add(resolved(document, it)));
    path.path(method).path("parameters").forEach(it -> all.add(resolved(document, it)));
    return all;
  }

  private void parameters(String at, List<JsonNode> before, List<JsonNode> after) {
    for (JsonNode it : after) {
      if (it.path("required").asBoolean()
          && !named(before, it).path("required").asBoolean()
          && !it.path("in").asText().equals("path")) {
        breaking.add(at + " needs the parameter " + it.path("name").asText());
      }
    }
    for (JsonNode it : before) {
      String where = at + " parameter " + it.path("name").asText();
      JsonNode same = named(after, it);
      if (same.isMissingNode()) {
        breaking.add(where + " is gone");
      } else {
        schema(where, it.path("schema"), same.path("schema"), Side.SENT);
      }
    }
  }

  private static JsonNode named(List<JsonNode> all, JsonNode one) {
    return all.stream()
        .filter(it -> it.path("name").equals(one.path("name")))
        .filter(it -> it.path("in").equals(one.path("in")))
        .findFirst()
        .orElseGet(MissingNode::getInstance);
  }

  private void content(String at, JsonNode before, JsonNode after, Side side) {
    before
        .path("content")
        .properties()
        .forEach(
            it -> {
              JsonNode same = after.path("content").path(it.getKey());
              if (same.isMissingNode()) {
                breaking.add(at + " as " + it.getKey() + " is gone");
              } else {
                schema(at, it.getValue().path("schema"), same.path("schema"), side);
              }
            });
  }

  private void schema(String at, JsonNode before, JsonNode after, Side side) {
    // what is referred to is compared once, also where it refers to itself
    if (before.has("$ref") && !compared.add(side + " " + before.path("$ref") + after)) {
      return;
    }
    JsonNode was = resolved(old, before);
    JsonNode is = resolved(now, after);
    if (was.has("type") && is.has("type") && !words(is, "type").containsAll(words(was, "type"))) {
      breaking.add(at + " is of another type");
    }
    if (is.has("enum") && !words(is, "enum").containsAll(words(was, "enum"))) {
      breaking.add(at + " takes fewer values");
    } else if (side == Side.SENT && is.has("enum") && !was.has("enum")) {
      breaking.add(at + " takes only some values");
    }
    Set<String> needed = words(side == Side.SENT ? is : was, "required");
    needed.removeAll(words(side == Side.SENT ? was : is, "required"));
    needed.forEach(
        it -> breaking.add(at + "." + it + (side == Side.SENT ? " is needed" : " may be missing")));
    for (var field : was.path("properties").properties()) {
      String where = at + "." + field.getKey();
      JsonNode same = is.path("properties").path(field.getKey());
      if (same.isMissingNode()) {
        breaking.add(where + " is gone");
      } else {
        schema(where, field.getValue(), same, side);
      }
    }
    if (was.has("items") && is.has("items")) {
      schema(at + "[]", was.path("items"), is.path("items"), side);
    }
  }

  private static Set<String> words(JsonNode schema, String key) {
    JsonNode words = schema.path(key);
    return words.isTextual()
        ? new HashSet<>(Set.of(words.textValue()))
        : words.valueStream().map(JsonNode::asText).collect(Collectors.toCollection(HashSet::new));
  }

  private static JsonNode resolved(JsonNode document, JsonNode node) {
    if (node.has("$ref")) {
      return resolved(document, document.at(node.path("$ref").asText().substring(1)));
    }
    if (!node.has("allOf")) {
      return node;
    }
    ObjectNode whole = node.deepCopy();
    for (JsonNode part : whole.remove("allOf")) {
      JsonNode it = resolved(document, part);
      it.path("properties")
          .properties()
          .forEach(p -> whole.withObject("/properties").set(p.getKey(), p.getValue()));
      it.path("required").forEach(whole.withArray("/required")::add);
    }
    return whole;
  }
}
