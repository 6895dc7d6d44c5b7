package io.signalbox.boot.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The tools that a connector may execute, regardless of what the gateway requests. */
final class ConnectorToolAllowlist {
  private static final Set<String> KINDS = Set.of("http", "sql");
  private static final Pattern RULE =
      Pattern.compile("([A-Za-z0-9._-]*)(\\*?)(?:@sha256:([0-9a-f]{64}))?");

  private final List<Rule> rules;

  private record Rule(String name, boolean prefix, Optional<String> digest) {
    boolean matches(String tool) {
      return prefix ? tool.startsWith(name) : tool.equals(name);
    }
  }

  private ConnectorToolAllowlist(List<Rule> rules) {
    this.rules = List.copyOf(rules);
  }

  static ConnectorToolAllowlist of(List<String> texts) {
    return new ConnectorToolAllowlist(
        texts.stream().map(ConnectorToolAllowlist::parseRule).toList());
  }

  private static Rule parseRule(String text) {
    Matcher parts = RULE.matcher(text);
    if (text.isEmpty() || !parts.matches()) {
      throw new IllegalArgumentException(
          "signalbox.connector.tools: '" + text + "' is not NAME, NAME* or NAME@sha256:DIGEST");
    }
    return new Rule(parts.group(1), !parts.group(2).isEmpty(), Optional.ofNullable(parts.group(3)));
  }

  /** Returns the reason why the call is not allowed, or nothing if it is allowed. */
  Optional<String> findRejection(Perform request) {
    if (request.kind() != CallKind.TOOL || request.tool().isEmpty()) {
      return Optional.of("a connector executes only tool calls");
    }
    ToolDefinition tool = request.tool().get();
    if (!KINDS.contains(tool.kind())) {
      return Optional.of("a connector executes no tools of kind " + tool.kind());
    }
    List<Rule> matching = rules.stream().filter(it -> it.matches(tool.name())).toList();
    if (matching.isEmpty()) {
      return Optional.of(tool.name() + " is not among its signalbox.connector.tools");
    }
    String digest = digest(tool);
    if (matching.stream().anyMatch(it -> it.digest().orElse(digest).equals(digest))) {
      return Optional.empty();
    }
    String sent = tool.name() + "@sha256:" + digest;
    return Optional.of(
        "the definition of " + tool.name() + " is not the one it allows; the gateway sent " + sent);
  }

  /** Returns a digest of everything that determines what a call does. Descriptions are excluded. */
  static String digest(ToolDefinition tool) {
    ObjectNode effective = Json.object().put("kind", tool.kind()).put("risk", tool.risk().name());
    effective.set("parameters", tool.parameters());
    effective.set("config", tool.config());
    try {
      // Convert to maps so that the order of fields does not matter.
      byte[] bytes =
          Json.MAPPER.writeValueAsBytes(Json.MAPPER.convertValue(effective, Object.class));
      return Sha256.hex(bytes);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(
          "Could not compute the SHA-256 digest of a tool definition.", e);
    }
  }
}
