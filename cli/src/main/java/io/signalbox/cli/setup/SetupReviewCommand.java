package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.ConnectionOptions;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code workflows setup-review} command. Each step looks at the gateway and does only what is
 * missing, so the command can be repeated and continues after an interruption.
 */
@Command(
    name = "setup-review",
    description = {
      "Set up the compliance review of GitHub pull requests.",
      "It needs an administrator's key, asks for what the options leave open, and does only the missing steps. The exit code is 1 if a step, an access check or a review has failed."
    })
public final class SetupReviewCommand extends ServerCommand {
  @Mixin private GitHubAppSetup github = new GitHubAppSetup();
  @Mixin private OfficerSetup officer = new OfficerSetup();
  @Mixin private OptionalServiceSetup services = new OptionalServiceSetup();
  @Mixin private RepositoryDatabaseSetup database = new RepositoryDatabaseSetup();

  @Option(
      names = "--repo",
      paramLabel = "OWNER/NAME",
      description = "Check and review only this repository now, instead of all that have the App.")
  private List<String> chosen = List.of();

  @Option(
      names = "--model",
      paramLabel = "PROVIDER/MODEL",
      description = "Let this model read the changes, besides the rules.")
  private Optional<String> model = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "DIR",
      description = "Deploy from your own copy of examples/compliance.")
  private Path folder = ConnectionOptions.home().resolve("examples/compliance");

  @Option(
      names = "--print-settings",
      description = "Only print the review's settings as a team.yaml.")
  private boolean printSettings;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (printSettings) {
      ReviewDeployment.readTeam(new SetupGateway(client)).lines().forEach(out::println);
      return 0;
    }
    if (!services.isComplete()) {
      throw usage("Jira needs --jira-project, and Slack needs --slack-channel.");
    }
    if (!database.isComplete()) {
      throw usage("--repository-query needs --repository-database.");
    }
    if (!chosen.stream().allMatch(it -> it.matches("[\\w-]+/[\\w.-]+"))) {
      throw usage("Write --repo as OWNER/NAME, such as acme/payments.");
    }
    ObjectNode result = CliJson.object();
    try {
      var dialog = new SetupDialog(isJsonOutput() ? TerminalWriter.standardError() : out);
      return setUp(new SetupGateway(client), dialog, result) ? 0 : 1;
    } finally {
      // A later failure must not lose the officer's key.
      if (isJsonOutput()) {
        printJson(result);
      }
    }
  }

  private boolean setUp(SetupGateway gateway, SetupDialog dialog, ObjectNode result)
      throws CliException {
    JsonNode caller = gateway.client().get("/v1/me");
    if (!caller.path("administrator").asBoolean()) {
      throw CliException.local(
          "Only an administrator can set up the review.",
          "Set SIGNALBOX_KEY to an administrator's key.");
    }
    if (gateway.find("/v1/tools/github.get-app").isEmpty()) {
      throw CliException.local(
          "The gateway lacks the tool github.get-app.",
          "Upgrade it, and install the extension vendor-tools.");
    }
    var deployment = new ReviewDeployment(gateway, dialog, folder);
    boolean isManual = GitHubAppSetup.isManual(gateway);
    Optional<ManifestPage.Proposal> proposal =
        isManual || GitHubAppSetup.exists(gateway)
            ? Optional.empty()
            : Optional.of(github.propose(gateway, dialog, caller.path("tenant").asText()));
    officer.validate(caller);

    if (proposal.isPresent()) {
      github.create(gateway, dialog, proposal.get());
    }
    List<String> covered =
        isManual
            ? listed(deployment, dialog)
            : DisplayFormat.texts(github.awaitInstallation(gateway, dialog).path("repositories"));
    List<String> repositories = chosen.isEmpty() ? covered : chosen;
    // The answers are stored at once, so an interruption in the browser does not lose them.
    officer.choose(gateway, dialog, caller, deployment.settings());
    // A review without an App learns its repositories from the settings, so they stay listed.
    boolean hasDatabase = !isManual && RepositoryDatabaseSetup.isConnected(gateway);
    deployment.describe(hasDatabase ? List.of() : covered.isEmpty() ? chosen : covered);
    deployment.save();
    if (deployment.isNew()) {
      offerModel(gateway, dialog);
      database.offer(gateway, dialog);
    }
    deployment.deployMissing(model);
    Optional<String> key = officer.appoint(gateway, dialog);
    key.ifPresent(it -> result.put("officerKey", it));
    if (key.isPresent() && !isJsonOutput()) {
      dialog.say(
          "Give ", officer.name(), " this key for the console and the CLI. It is shown only once:");
      dialog.say("  ", key.get());
    }
    services.connect(gateway, dialog, deployment.settings());
    deployment.save();
    if (database.connect(gateway, dialog, folder, repositories) && !isManual) {
      deployment.removePlaceholders();
      deployment.save();
    }

    List<String> usable = checkAccess(gateway, dialog, repositories);
    if (usable.isEmpty()) {
      deployment.restoreAgent();
    }
    boolean succeeded = usable.size() == repositories.size();
    var pulls =
        new OpenPullRequests(
            gateway, dialog, deployment.settingsVersion(), result.putArray("pullRequests"));
    for (String repository : usable) {
      succeeded &= pulls.review(repository);
    }
    dialog.say("");
    if (!isManual) {
      JsonNode app = GitHubAppSetup.describe(gateway);
      result.set("app", app);
      github.reportWebhook(app, dialog);
    }
    printNextSteps(gateway, dialog, deployment.settings());
    return succeeded;
  }

  private void offerModel(SetupGateway gateway, SetupDialog dialog) throws CliException {
    if (model.isEmpty()) {
      model =
          dialog.offer(
              "Which model reads the changes, besides the rules (%s)?"
                  .formatted(describeModels(gateway)));
    }
  }

  private static String describeModels(SetupGateway gateway) throws CliException {
    List<String> names =
        gateway
            .client()
            .get("/v1/models")
            .path("data")
            .valueStream()
            .map(it -> it.path("id").asText())
            .filter(it -> it.contains("/") && !it.matches("(scripted|agent|crew)/.*|.*embed.*"))
            .limit(3)
            .toList();
    return names.isEmpty()
        ? "PROVIDER/MODEL of a provider that the gateway has"
        : "such as " + String.join(", ", names);
  }

  /** Returns the repositories in the team's settings, because a token has no installation. */
  private List<String> listed(ReviewDeployment deployment, SetupDialog dialog) throws CliException {
    dialog.say("The gateway has credentials and a webhook for GitHub, so no App is created.");
    List<String> names =
        deployment.settings().path("repositories").propertyStream().map(Map.Entry::getKey).toList();
    if (names.isEmpty() && chosen.isEmpty()) {
      throw CliException.local(
          "The settings list no repository.", "Name one with --repo OWNER/NAME.");
    }
    return names;
  }

  /** Returns the repositories that can be reviewed, and prints the problems of the others. */
  private static List<String> checkAccess(
      SetupGateway gateway, SetupDialog dialog, List<String> repositories) throws CliException {
    List<String> usable = new ArrayList<>();
    Set<String> warnings = new LinkedHashSet<>();
    for (String repository : repositories) {
      ObjectNode input = SetupGateway.repository(repository).put("allowUnlisted", true);
      JsonNode run = gateway.run("check-access", input, Optional.empty());
      if (run.path("status").asText().equals("completed")) {
        usable.add(repository);
        dialog.say("Checked the access to ", repository, ".");
        DisplayFormat.texts(run.at("/output/warning")).stream()
            .filter(warnings::add)
            .forEach(TerminalWriter::warn);
      } else {
        CliException.local(
                repository
                    + " cannot be reviewed yet. "
                    + run.at("/error/detail").asText("The check has not ended."),
                "Remove the causes, and run the command again.")
            .print();
      }
    }
    return usable;
  }

  private static void printNextSteps(SetupGateway gateway, SetupDialog dialog, JsonNode settings)
      throws CliException {
    String console =
        settings
            .path("console")
            .asText(gateway.findPublicUrl().map(URI::toString).orElse(gateway.client().url()));
    dialog.say("Officers decide at ", console, "/approvals, or with `signalbox approvals`.");
    if (GitHubSite.isLoopback(SetupGateway.parseUrl(console, "the setting console"))) {
      TerminalWriter.warn(
          "The links in GitHub, Jira and Slack lead to the reader's own computer. Set the gateway's signalbox.runtime.notifications.public-url"
              + (settings.has("console")
                  ? ", and remove `console` from the review's settings."
                  : "."));
    }
    if (gateway.client().get("/v1/agents/reviewer").has("script")) {
      dialog.say(
          "To let a model read the changes, repeat the command with --model (",
          describeModels(gateway),
          ").");
    }
    if (!RepositoryDatabaseSetup.isConnected(gateway)) {
      dialog.say(
          "To read each repository's owner and data class from a database, repeat it with --repository-database.");
    }
    dialog.say(
        "To block merges, make the status compliance/main a required check of the branch main.");
    dialog.say(
        "To edit the settings, run `signalbox workflows setup-review --print-settings > team.yaml`, and deploy that file.");
    if (!gateway.client().get("/v1/access-settings").has("defaults")) {
      TerminalWriter.warn(
          "The safe defaults are off, so other keys, including the officer's, may change the review. Turn them on with `signalbox server defaults 0.7`.");
    }
  }
}
