package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Declares whether the results of tools are trusted, in the resources that define those tools. It
 * keeps all their other settings, and stores nothing before {@link #save}.
 */
public final class TrustDeclarations {
  private static final String RULES = "/v1/taint-rules";

  private final GatewayClient client;
  private final Map<String, ObjectNode> changedByPath = new LinkedHashMap<>();

  public TrustDeclarations(GatewayClient client) {
    this.client = client;
  }

  /** Prints the question without waiting for an answer, because a script may have a terminal. */
  public static void printQuestion(String subject) {
    TerminalWriter.standardError()
        .println(
            "Can outsiders write to the results of ",
            subject,
            "? Undeclared results stay untrusted. Answer with `signalbox tools trust --ask`.");
  }

  /** Sets the trust in a tool, an override or a taint rule. */
  static void declareIn(ObjectNode definition, boolean isTrusted) {
    ObjectNode taint = definition.withObjectProperty("taint");
    taint.put("results", isTrusted ? "trusted" : "untrusted").remove("trusted");
  }

  /** Returns whether the tool has a definition or an override that can hold a declaration. */
  static boolean isDeclarable(JsonNode tool) {
    String kind = tool.path("kind").asText();
    return kind.equals("mcp")
        ? tool.path("config").has("tool")
        : tool.has("config") && !kind.equals("builtin");
  }

  /** Adds the declaration of one of the gateway's tools. */
  public void add(String name, boolean isTrusted) throws CliException {
    JsonNode tool =
        client
            .getUnless(404, "/v1/tools/" + CliPathEncoder.encode(name))
            .orElseThrow(
                () ->
                    CliException.local(
                        "The gateway has no tool '" + name + "'.",
                        "`signalbox resources list tools` shows the names. Declare a client's own tool with `signalbox tools trust --local NAME`."));
    if (!isDeclarable(tool)) {
      throw CliException.local(
          "The tool '"
              + name
              + "' is built in or belongs to another team, so you cannot declare its trust.",
          "Leave it out.");
    }
    JsonNode config = tool.path("config");
    ObjectNode definition =
        switch (tool.path("kind").asText()) {
          case "mcp" ->
              load("/v1/mcp-servers", config.path("server").asText())
                  .withObjectProperty("tools")
                  .withObjectProperty(config.path("tool").asText());
          case "openapi" ->
              load("/v1/openapi-services", config.path("service").asText())
                  .withObjectProperty("tools")
                  .withObjectProperty(config.path("operation").asText());
          default -> load("/v1/tools", name);
        };
    declareIn(definition, isTrusted);
  }

  /**
   * Adds the declarations of tools that clients execute. The strictest rule about a tool wins, so
   * the existing rules change too, unless that would affect a tool that is not named.
   */
  public void addLocal(List<String> names, boolean isTrusted) throws CliException {
    List<JsonNode> rules = names.isEmpty() ? List.of() : client.getAll(RULES);
    for (String name : names) {
      if (!name.matches("[\\w.:/-]{1,128}")) {
        throw CliException.local(
            "'" + name + "' is not the name of one local tool.",
            "Name each tool as its client does, without *.");
      }
      boolean hasOwnRule = false;
      for (JsonNode rule : rules.stream().filter(it -> declares(it, name)).toList()) {
        if (localTools(rule).allMatch(it -> names.stream().anyMatch(it::equalsIgnoreCase))) {
          declareIn(load(RULES, rule.path("name").asText()), isTrusted);
          hasOwnRule = true;
        } else if (isTrusted && !rule.at("/taint/trusted").asBoolean()) {
          throw CliException.local(
              "The taint rule '%s' declares '%s' and other local tools untrusted."
                  .formatted(rule.path("name").asText(), name),
              "Give the tool a rule of its own, and run the command again.");
        }
      }
      if (!hasOwnRule) {
        declareIn(addRule(name, rules), isTrusted);
      }
    }
  }

  /** Stores each changed resource once. */
  public void save() throws CliException {
    for (var it : changedByPath.entrySet()) {
      client.put(it.getKey(), it.getValue());
    }
  }

  private ObjectNode addRule(String tool, List<JsonNode> rules) {
    String stem = "local-%.100s".formatted(tool.replaceAll("[:/]", "-"));
    List<String> taken = rules.stream().map(it -> it.path("name").asText()).toList();
    String name = stem;
    for (int i = 2; taken.contains(name) || changedByPath.containsKey(RULES + "/" + name); i++) {
      name = stem + "-" + i;
    }
    ObjectNode rule = CliJson.object();
    rule.putArray("localTools").add(tool);
    // Only the recipients that all of a tool's rules list stay known.
    rules.stream()
        .filter(it -> declares(it, tool))
        .findFirst()
        .ifPresent(it -> rule.set("taint", it.path("taint").deepCopy()));
    changedByPath.put(RULES + "/" + name, rule);
    return rule;
  }

  private static boolean declares(JsonNode rule, String tool) {
    return rule.has("taint")
        && localTools(rule)
            .anyMatch(
                it ->
                    CliNamePattern.matches(
                        it.toLowerCase(Locale.ROOT), tool.toLowerCase(Locale.ROOT)));
  }

  private static Stream<String> localTools(JsonNode rule) {
    return rule.path("localTools").valueStream().map(JsonNode::asText);
  }

  private ObjectNode load(String collection, String name) throws CliException {
    String path = collection + "/" + CliPathEncoder.encode(name);
    ObjectNode resource = changedByPath.get(path);
    if (resource == null) {
      resource = (ObjectNode) client.get(path);
      changedByPath.put(path, resource);
    }
    return resource;
  }
}
