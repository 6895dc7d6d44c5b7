package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code templates} command, which lists the starter policies. Its subcommand installs one. */
@CommandLine.Command(
    name = "templates",
    description = "List the starter policies, or install one.",
    subcommands = PolicyTemplatesCommand.InstallTemplateCommand.class)
public final class PolicyTemplatesCommand extends ServerCommand {
  private static final String PATH = "/v1/policy-templates";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (isJsonOutput()) {
      // Programs expect every item to be a policy, so the taint templates keep their own list.
      printJson(client.get(PATH));
      return 0;
    }
    return printItems(templates(client), "There are no templates.", "name", "description");
  }

  private static List<JsonNode> templates(GatewayClient client) throws CliException {
    JsonNode lists = client.get(PATH);
    List<JsonNode> templates = new ArrayList<>();
    lists.path("items").forEach(templates::add);
    lists.path("taintTemplates").forEach(templates::add);
    return templates;
  }

  @CommandLine.Command(
      name = "install",
      description = "Create a policy or a taint rule from a template.")
  static final class InstallTemplateCommand extends ServerCommand {
    @Parameters(paramLabel = "NAME", description = "The template, such as coding-agents.")
    private String name = "";

    @Option(
        names = "--approver",
        paramLabel = "APPROVER",
        description = "Who decides, as role:NAME or user:ID. Repeat it for several.")
    private List<String> approvers = new ArrayList<>();

    @Option(
        names = "--agent",
        paramLabel = "AGENT",
        description = "For employee-assistant, the agent. Repeat it for several.")
    private List<String> agents = new ArrayList<>();

    @Option(
        names = "--model",
        paramLabel = "MODEL",
        description =
            "For employee-assistant, the model that plans. The default is the first agent's.")
    private String model = "";

    @Option(names = "--shadow", description = "Only record what the policy would decide.")
    private boolean shadow;

    @Option(names = "--force", description = "Replace a policy of the same name.")
    private boolean force;

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String missing = "There is no template '" + name + "'.";
      Optional<JsonNode> found = templates(client).stream().filter(this::hasName).findFirst();
      JsonNode template =
          found.orElseThrow(
              () ->
                  CliException.local(missing, "`signalbox resources templates` shows the names."));
      boolean isTaintRule = template.has("taintRule");
      if (isTaintRule ? agents.isEmpty() || shadow : !agents.isEmpty() || !model.isEmpty()) {
        throw CliException.local(
            "These options do not fit the template '" + name + "'.",
            isTaintRule
                ? "It needs --agent NAME, and has no --shadow."
                : "Leave out --agent and --model.");
      }
      String kind = isTaintRule ? "taint rule" : "policy";
      String path = isTaintRule ? "/v1/taint-rules" : "/v1/policies";
      if (!force && client.getAll(path).stream().anyMatch(this::hasName)) {
        throw CliException.local(
            "The " + kind + " '" + name + "' already exists.",
            "Add --force to replace it. Its earlier versions are kept.");
      }
      JsonNode definition = isTaintRule ? taintRule(template, client) : policy(template);
      JsonNode stored = client.put(path + "/" + CliPathEncoder.encode(name), definition);
      return showSaved(
          stored, "Installed the " + kind + " ", name, shadow ? " in shadow mode." : ".");
    }

    private boolean hasName(JsonNode item) {
      return item.path("name").asText().equals(name);
    }

    private JsonNode taintRule(JsonNode template, GatewayClient client) throws CliException {
      ObjectNode rule = template.path("taintRule").deepCopy();
      rule.set("description", template.path("description"));
      List<String> models = new ArrayList<>();
      for (String agent : agents) {
        models.add(client.get("/v1/agents/" + CliPathEncoder.encode(agent)).path("model").asText());
        rule.withArrayProperty("agents").add(agent);
      }
      String planner = model.isEmpty() ? models.getFirst() : model;
      if (model.isEmpty() && planner.startsWith("scripted/")) {
        TerminalWriter.warn(
            "The agent's model is scripted and states no plans, so every effect after untrusted content will ask. Install again with --force --model MODEL.");
      }
      rule.putObject("plan").put("model", planner);
      approvers.forEach(rule.putArray("approvers")::add);
      return rule;
    }

    private JsonNode policy(JsonNode template) {
      ObjectNode policy = CliJson.object().put("mode", shadow ? "shadow" : "enforce");
      policy.set("description", template.path("description"));
      policy.set("rules", template.path("rules"));
      for (JsonNode node : policy.path("rules")) {
        if (!approvers.isEmpty() && node instanceof ObjectNode rule && rule.has("approvers")) {
          approvers.forEach(rule.putArray("approvers")::add);
        }
      }
      return policy;
    }
  }
}
