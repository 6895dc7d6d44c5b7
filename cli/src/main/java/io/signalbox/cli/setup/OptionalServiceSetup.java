package io.signalbox.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Connects Jira and Slack. The review uses a service only after its access check has passed. */
final class OptionalServiceSetup {
  @Option(
      names = "--jira-project",
      paramLabel = "KEY",
      description =
          "Open tickets in this Jira project. The token is JIRA_API_TOKEN, or is asked for.")
  private Optional<String> jiraProject = Optional.empty();

  @Option(names = "--jira-url", paramLabel = "URL", description = "The address of Jira's API.")
  private Optional<String> jiraUrl = Optional.empty();

  @Option(
      names = "--jira-email",
      paramLabel = "ADDRESS",
      description = "The owner of the token, unless that is a service account.")
  private Optional<String> jiraEmail = Optional.empty();

  @Option(
      names = "--slack-channel",
      paramLabel = "ID",
      description =
          "Tell the officers in this Slack channel. The token is SLACK_BOT_TOKEN, or is asked for.")
  private Optional<String> slackChannel = Optional.empty();

  @Option(
      names = "--slack-url",
      paramLabel = "URL",
      description = "The address of Slack's API, by default https://slack.com/api.")
  private Optional<String> slackUrl = Optional.empty();

  /** The credentials that the user has just given. */
  private record Account(URI address, ObjectNode fields) {}

  boolean isComplete() {
    return (jiraProject.isPresent() || (jiraUrl.isEmpty() && jiraEmail.isEmpty()))
        && (slackChannel.isPresent() || slackUrl.isEmpty());
  }

  /**
   * Stores credentials if an address is given or the gateway has none, and changes the settings.
   */
  void connect(SetupGateway gateway, SetupDialog dialog, ObjectNode settings) throws CliException {
    if (jiraProject.isPresent()) {
      Optional<Account> account = Optional.empty();
      if (jiraUrl.isPresent() || jiraEmail.isPresent() || !gateway.hasCredentials("jira")) {
        String url =
            jiraUrl.isPresent()
                ? jiraUrl.get()
                : dialog.ask("What is the address of Jira's API?", "--jira-url", "");
        URI address = SetupGateway.parseUrl(url, "--jira-url");
        ObjectNode fields =
            CliJson.object().put("token", dialog.askSecret("Jira's API token", "JIRA_API_TOKEN"));
        jiraEmail.ifPresent(it -> fields.put("username", it));
        account = Optional.of(new Account(address, fields));
      }
      ObjectNode check = CliJson.object().put("project", jiraProject.get());
      check.put("type", settings.at("/ticket/type").asText("Task"));
      connect(
          gateway,
          "jira",
          account,
          check.put("status", settings.at("/ticket/closed").asText("Done")));
      settings.withObjectProperty("fallback").put("jira_project", jiraProject.get());
      dialog.say("Connected the Jira project ", jiraProject.get(), ".");
    }
    if (slackChannel.isPresent()) {
      Optional<Account> account = Optional.empty();
      if (slackUrl.isPresent() || !gateway.hasCredentials("slack")) {
        URI address =
            SetupGateway.parseUrl(slackUrl.orElse("https://slack.com/api"), "--slack-url");
        String token = dialog.askSecret("Slack's bot token", "SLACK_BOT_TOKEN");
        account = Optional.of(new Account(address, CliJson.object().put("token", token)));
      }
      connect(gateway, "slack", account, CliJson.object().put("channel", slackChannel.get()));
      settings.withObjectProperty("fallback").put("slack_channel", slackChannel.get());
      dialog.say("Connected the Slack channel ", slackChannel.get(), ".");
    }
  }

  private static void connect(
      SetupGateway gateway, String service, Optional<Account> account, ObjectNode check)
      throws CliException {
    String path = SetupGateway.accountPath(service);
    boolean isFirst = account.isPresent() && gateway.find(path).isEmpty();
    if (account.isPresent()) {
      gateway.storeAccount(service, account.get().address(), account.get().fields());
    }
    try {
      JsonNode report = gateway.call(service + ".check-access", check);
      List<String> problems =
          report
              .path("checks")
              .valueStream()
              .filter(it -> it.path("status").asText().equals("failed"))
              .map(it -> it.path("name").asText() + ": " + it.path("detail").asText())
              .toList();
      if (!problems.isEmpty()) {
        throw CliException.fromProcess(
            "The check " + service + ".check-access failed, so the settings were not changed.",
            String.join("\n", problems),
            "Remove the causes, and run the command again. With --"
                + service
                + "-url, it takes another token.");
      }
    } catch (CliException e) {
      if (isFirst) {
        // The secret would hide the credentials in the gateway's settings.
        gateway.client().delete(path);
      }
      throw e;
    }
  }
}
