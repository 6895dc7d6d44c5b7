package io.signalbox.engine.run.interpreter.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.text.conversation.MemberMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells an agent what the members that it chooses between are for. Roles and goals come from the
 * agents' current definitions, so a crew need not be deployed again when they change. It is pure.
 *
 * @param arguments the arguments of the agent's call
 */
public record PeerDescriptions(TenantRules rules, JsonNode arguments) {
  /** The argument with the members that a manager or selector leads. */
  private static final String ROSTER = "roster";

  /** The argument with the descriptions that a crew gives its members. */
  private static final String DESCRIPTIONS = "descriptions";

  /** The argument with the members that are people or crews, and may share an agent's name. */
  private static final String OTHERS = "otherMembers";

  /** The argument with the peers that are agents which the workflow may not use. */
  private static final String UNREACHABLE = "unreachable";

  /** The number of characters that the members of one list share. */
  private static final int BUDGET = 18_000;

  /** Adds what the crew's definition says about its members, if the workflow is a crew. */
  public static JsonNode addCrewMembers(JsonNode workflow, JsonNode with) {
    JsonNode crew = workflow.at(WorkflowCatalog.CREW_DEFINITION);
    String agent = with.path("agent").asText();
    boolean leads =
        agent.equals(crew.path("manager").asText())
            || agent.equals(crew.at("/selector/agent").asText());
    if (!crew.isObject() || !(leads || with.has("handoffs") || with.has("members"))) {
      return with;
    }
    ObjectNode arguments = Json.object().setAll((ObjectNode) with);
    for (JsonNode member : crew.path("members")) {
      String name = nameOf(member);
      String description =
          member
              .path("description")
              .asText(workflow.at("/document/metadata/nested").path(name).asText());
      if (leads) {
        arguments.withArrayProperty(ROSTER).add(name);
      }
      if (member.has("person") || member.has("crew")) {
        arguments.withObjectProperty(OTHERS).put(name, member.has("crew") ? "a crew" : "a person");
      }
      if (!description.isBlank()) {
        arguments
            .withObjectProperty(DESCRIPTIONS)
            .put(name, cut(description, BUDGET / 3 / crew.path("members").size()));
      }
    }
    return arguments;
  }

  /**
   * Notes the named peers that are agents of other teams. They get no messages and no description,
   * but their names stay, because a person in a crew may have the same name.
   */
  public static JsonNode hideUnreachable(JsonNode with, Predicate<String> isUnreachable) {
    List<String> hidden =
        Stream.of("members", "handoffs", ROSTER)
            .flatMap(it -> with.path(it).valueStream())
            .map(JsonNode::asText)
            .filter(isUnreachable)
            .toList();
    if (hidden.isEmpty()) {
      return with;
    }
    ObjectNode arguments = Json.object().setAll((ObjectNode) with);
    arguments.set(UNREACHABLE, Json.tree(hidden));
    if (with.has("members")) {
      var visible = with.get("members").valueStream().filter(it -> !hidden.contains(it.asText()));
      arguments.set("members", Json.tree(visible.toList()));
    }
    return arguments;
  }

  private static String nameOf(JsonNode member) {
    String person = member.path("person").asText();
    String personName = person.substring(person.indexOf(':') + 1);
    return member.isTextual()
        ? member.asText()
        : member.path("agent").asText(member.path("crew").asText(personName));
  }

  /** Returns the agent with the crew's members in its instructions, if it leads a crew. */
  AgentDefinition addRoster(AgentDefinition agent) {
    List<String> names = arguments.path(ROSTER).valueStream().map(JsonNode::asText).toList();
    return names.isEmpty()
        ? agent
        : agent.withInstructions(
            (agent.instructions() + "\n\nThe members of the crew:\n" + describe(names)).strip());
  }

  /** Returns a message tool whose argument {@code to} describes the receivers. */
  ToolDefinition addReceivers(ToolDefinition tool) {
    JsonNode parameters = tool.parameters().deepCopy();
    if (!(parameters.at("/properties/to") instanceof ObjectNode to)) {
      return tool;
    }
    List<String> names =
        to.path("enum")
            .valueStream()
            .map(JsonNode::asText)
            .filter(it -> !facts(it, BUDGET).isEmpty())
            .toList();
    if (!names.isEmpty()) {
      to.put("description", to.path("description").asText() + ":\n" + describe(names));
    }
    return InternalTools.withParameters(tool, parameters);
  }

  /** {@link MemberMatcher} reads the roles back from these lines. */
  private String describe(List<String> names) {
    return names.stream()
        .map(it -> ("- " + it + " " + facts(it, BUDGET / 3 / names.size())).strip())
        .collect(Collectors.joining("\n"));
  }

  private String facts(String name, int maxLength) {
    List<String> facts = new ArrayList<>();
    AgentDefinition agent = rules.agents().get(name);
    if (arguments.path(OTHERS).has(name)) {
      facts.add(arguments.path(OTHERS).path(name).asText());
    } else if (agent != null
        && arguments
            .path(UNREACHABLE)
            .valueStream()
            .map(JsonNode::asText)
            .noneMatch(name::equals)) {
      addFact(facts, MemberMatcher.ROLE_LABEL, cut(agent.role(), maxLength));
      addFact(facts, "goal: ", cut(agent.goal(), maxLength));
    }
    addFact(facts, "description: ", arguments.path(DESCRIPTIONS).path(name).asText());
    return facts.isEmpty() ? "" : "(" + String.join("; ", facts) + ")";
  }

  private static void addFact(List<String> facts, String label, String text) {
    if (!text.isEmpty()) {
      facts.add(label + text);
    }
  }

  /** Returns the text as one line. A very large crew still gets a sentence for each member. */
  private static String cut(String text, int maxLength) {
    String line = text.strip().replaceAll("\\s+", " ");
    int limit = Math.max(maxLength, 60);
    return line.codePointCount(0, line.length()) <= limit
        ? line
        : line.substring(0, line.offsetByCodePoints(0, limit)) + "…";
  }
}
