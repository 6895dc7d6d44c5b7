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
      // Programs expect every item to be a policy, so the other templates keep their own lists.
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
    lists.path("agentTemplates").forEach(templates::add);
    return templates;
  }

  @CommandLine.Command(
      name = "install",
      description = {
        "Create the policy, taint rule or guardrail of a template.",
        "The template employee-assistant needs --agent. So does customer-support for a hosted agent. For an external one, it needs --team or --principal, and --tools or --local-tools."
      })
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
        description = "The hosted agent to set up. Repeat it for several.")
    private List<String> agents = new ArrayList<>();

    @Option(
        names = "--model",
        paramLabel = "MODEL",
        description =
            "For employee-assistant, the model that plans. The default is the first agent's.")
    private String model = "";

    @Option(names = "--shadow", description = "Only record what the policy would decide.")
    private boolean shadow;

    @Option(names = "--force", description = "Replace a resource of the same name.")
    private boolean force;

    @Option(
        names = "--name",
        paramLabel = "NAME",
        description = "The name of the new resources. The default is the template's.")
    private Optional<String> resourceName = Optional.empty();

    @CommandLine.Mixin private AgentTemplateOptions agentOptions = new AgentTemplateOptions();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String missing = "There is no template '" + name + "'.";
      Optional<JsonNode> found = templates(client).stream().filter(this::hasName).findFirst();
      JsonNode template =
          found.orElseThrow(
              () ->
                  CliException.local(missing, "`signalbox resources templates` shows the names."));
      if (template.has("guardrail")) {
        return installForAgent(template, client);
      }
      if (!agentOptions.isEmpty()) {
        throw wrongOptions("Leave out the options for customer-support.");
      }
      boolean isTaintRule = template.has("taintRule");
      if (isTaintRule ? agents.isEmpty() || shadow : !agents.isEmpty() || !model.isEmpty()) {
        throw wrongOptions(
            isTaintRule
                ? "It needs --agent NAME, and has no --shadow."
                : "Leave out --agent and --model.");
      }
      String kind = isTaintRule ? "taint rule" : "policy";
      String path = requireFreePath(client, kind, isTaintRule ? "/v1/taint-rules" : "/v1/policies");
      JsonNode stored =
          client.put(path, isTaintRule ? taintRule(template, client) : policy(template));
      return showSaved(
          stored,
          "Installed the " + kind + " ",
          resourceName.orElse(name),
          shadow ? " in shadow mode." : ".");
    }

    /** Trust is stored last, so an installation that fails halfway has only added protection. */
    private int installForAgent(JsonNode template, GatewayClient client) throws CliException {
      if (shadow || !model.isEmpty()) {
        throw wrongOptions("Leave out --shadow and --model.");
      }
      AgentTemplateOptions.Resources resources = agentOptions.fill(template, agents, client);
      approvers.forEach(resources.taintRule().putArray("approvers")::add);
      String rulePath = requireFreePath(client, "taint rule", "/v1/taint-rules");
      String guardrailPath = requireFreePath(client, "guardrail", "/v1/guardrails");
      if (force) {
        AgentTemplateOptions.requireCoverage(
            resources, client.getUnless(404, guardrailPath), client.getUnless(404, rulePath));
      }
      agentOptions.warnOfUnknownCallers(client);
      ObjectNode stored = CliJson.object();
      stored.set("taintRule", client.put(rulePath, resources.taintRule()));
      stored.set("guardrail", client.put(guardrailPath, resources.guardrail()));
      resources.declarations().save();
      agentOptions.trusted().forEach(stored.putArray("trusted")::add);
      return show(stored, () -> printInstalled(stored));
    }

    private void printInstalled(JsonNode stored) {
      out.println("Installed the guardrail and the taint rule ", resourceName.orElse(name), ".");
      if (stored.path("trusted").isEmpty()) {
        out.println(
            "No tool was declared trusted. If outsiders cannot write to a tool's results, declare it with `signalbox tools trust`.");
      } else {
        out.printFields(stored, "The results of these tools are now trusted: {trusted:list}.");
      }
      stored.forEach(ServerCommand::printWarnings);
    }

    private String requireFreePath(GatewayClient client, String kind, String collection)
        throws CliException {
      String wanted = resourceName.orElse(name);
      if (!force
          && client.getAll(collection).stream()
              .anyMatch(it -> it.path("name").asText().equals(wanted))) {
        throw CliException.local(
            "The " + kind + " '" + wanted + "' already exists.",
            "Add --force to replace it. Its earlier versions are kept. To keep both, add --name.");
      }
      return collection + "/" + CliPathEncoder.encode(wanted);
    }

    private CliException wrongOptions(String remedy) {
      return CliException.local("These options do not fit the template '" + name + "'.", remedy);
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
