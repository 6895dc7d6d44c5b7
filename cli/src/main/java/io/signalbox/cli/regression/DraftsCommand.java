package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TextTable;
import io.signalbox.cli.VersionProvider;
import io.signalbox.cli.resource.DocumentParser;
import io.signalbox.cli.resource.SourceDocument;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code drafts} command, which saves and publishes the drafts of agents and crews. */
@CommandLine.Command(
    name = "drafts",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    description = "List, save, show, publish or discard the drafts of agents and crews.",
    subcommands = {
      DraftsCommand.ListDraftsCommand.class,
      DraftsCommand.SaveDraftCommand.class,
      DraftsCommand.ShowDraftCommand.class,
      DraftsCommand.PublishDraftCommand.class,
      DraftsCommand.DiscardDraftCommand.class,
      DraftsCommand.RequireSuiteCommand.class
    })
public final class DraftsCommand {
  private static String describe(JsonNode required) {
    int repeats = required.path("minRepeats").asInt(1);
    BigDecimal rate = required.path("minPassRate").decimalValue();
    String percent = rate.movePointRight(2).stripTrailingZeros().toPlainString();
    String repeated = repeats > 1 ? ", with at least " + repeats + " repeats" : "";
    return "%s in %s%% of the trials%s"
        .formatted(required.path("suite").asText(), percent, repeated);
  }

  @CommandLine.Command(name = "list", description = "List the drafts of agents and crews.")
  static final class ListDraftsCommand extends ServerCommand {
    @Override
    protected int execute(GatewayClient client) throws CliException {
      List<JsonNode> items = new ArrayList<>();
      for (String kind : List.of("agent", "crew")) {
        String path = "/v1/drafts/" + kind + "s";
        client.getAll(path).forEach(it -> items.add(((ObjectNode) it).put("kind", kind)));
      }

      TextTable table = new TextTable("KIND", "NAME", "SAVED", "BY");
      table.rows(items, "{kind}", "{name}", "{updatedAt:time}", "{author}");
      String whenEmpty =
          "There are no drafts. Save one with `signalbox drafts save KIND NAME FILE`.";
      return printItems(items, whenEmpty, table);
    }
  }

  /** A subcommand whose first two arguments name an agent or a crew. */
  abstract static class DraftSubcommand extends ServerCommand {

    @Parameters(index = "0", paramLabel = "KIND", description = "agent or crew.")
    String kind = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "Its name.")
    String name = "";

    final String path() {
      if (!kind.matches("agent|crew")) {
        throw usage("The kind must be agent or crew, not \"" + kind + "\".");
      }
      return "/v1/" + kind + "s/" + CliPathEncoder.encode(name);
    }

    final int print(JsonNode response, String message) throws CliException {
      return showSaved(response.isObject() ? response : CliJson.object(), message);
    }

    final int printDraft(JsonNode draft) throws CliException {
      String digest = draft.path("digest").asText();
      print(draft, "The draft of %s has the digest %s.".formatted(name, digest));
      if (isJsonOutput()) {
        return 0;
      }
      for (JsonNode change : draft.path("changes")) {
        out.println(AnsiStyle.BOLD.apply(change.path("pointer").asText()));
        if (change.has("from")) {
          out.println(AnsiStyle.RED.apply("- " + change.path("from")));
        }
        if (change.has("to")) {
          out.println(AnsiStyle.GREEN.apply("+ " + change.path("to")));
        }
      }
      for (JsonNode it : draft.path("requirements")) {
        String state =
            it.path("met").asBoolean() ? "met by the evaluation {evaluation}." : "not met.";
        out.printFields(it, "The {kind} {name} must pass %s. This is " + state, describe(it));
      }
      boolean isPublishable = draft.path("publishable").asBoolean();
      out.println(isPublishable ? "It can be published." : draft.path("detail").asText());
      return 0;
    }
  }

  @CommandLine.Command(name = "save", description = "Save a definition without making it live.")
  static final class SaveDraftCommand extends DraftSubcommand {
    @Parameters(
        index = "2",
        paramLabel = "FILE",
        description =
            "A YAML or JSON file, with or without `kind` and `spec`, or - for standard input.")
    private String file = "";

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String path = path();
      List<SourceDocument> documents = DocumentParser.parse(InputReader.readFile(file), file);
      if (documents.size() != 1) {
        throw CliException.local(
            file + " has " + documents.size() + " definitions, but a draft is exactly one.",
            "Put the definition in a file of its own.");
      }
      JsonNode document = documents.getFirst().value();
      boolean isExported = document.has("kind") && document.has("spec");
      if (!document.path("name").asText(name).equals(name)
          || (isExported && !document.path("kind").asText().equals(kind))) {
        String message = file + " does not define the " + kind + " " + name + ".";
        throw CliException.local(message, "Check the kind and the name in the file.");
      }
      return printDraft(client.put(path + "/draft", isExported ? document.get("spec") : document));
    }
  }

  @CommandLine.Command(
      name = "show",
      description = "Show how a draft differs from what is live, and whether it can be published.")
  static final class ShowDraftCommand extends DraftSubcommand {
    @Override
    protected int execute(GatewayClient client) throws CliException {
      return printDraft(client.get(path() + "/draft"));
    }
  }

  @CommandLine.Command(name = "publish", description = "Make a draft the live definition.")
  static final class PublishDraftCommand extends DraftSubcommand {
    @Option(
        names = "--digest",
        paramLabel = "DIGEST",
        description = "Publish only if the draft still has this digest.")
    private Optional<String> digest = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      ObjectNode body = CliJson.object();
      digest.ifPresent(it -> body.put("digest", it));
      JsonNode published = client.post(path() + "/publish", body);
      String version = published.path("version").asText("");
      String ending = version.isEmpty() ? "." : " as version " + version + ".";
      return print(published, "Published " + name + ending);
    }
  }

  @CommandLine.Command(name = "discard", description = "Delete a draft.")
  static final class DiscardDraftCommand extends DraftSubcommand {
    @Override
    protected int execute(GatewayClient client) throws CliException {
      return print(client.delete(path() + "/draft"), "Discarded the draft of " + name + ".");
    }
  }

  @CommandLine.Command(
      name = "require",
      description = {"Require a suite for every change.", "It needs an administrator's key."})
  static final class RequireSuiteCommand extends DraftSubcommand {
    @Parameters(index = "2", arity = "0..1", paramLabel = "SUITE", description = "The suite.")
    private Optional<String> suite = Optional.empty();

    @Option(names = "--none", description = "Stop requiring a suite.")
    private boolean none;

    @Option(names = "--min-pass-rate", paramLabel = "SHARE", description = "The default is 1.")
    private Optional<BigDecimal> minPassRate = Optional.empty();

    @Option(names = "--min-repeats", paramLabel = "N", description = "The default is 1.")
    private Optional<Integer> minRepeats = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      String path = path() + "/required-suite";
      if (none == suite.isPresent()) {
        throw usage("Specify either a suite or --none.");
      }
      if (suite.isEmpty()) {
        return print(client.delete(path), "Changes of " + name + " need no suite.");
      }
      ObjectNode body = CliJson.object().put("suite", suite.get());
      minPassRate.ifPresent(it -> body.put("minPassRate", it));
      minRepeats.ifPresent(it -> body.put("minRepeats", it));
      JsonNode required = client.put(path, body);
      return print(required, "Changes of " + name + " must pass " + describe(required) + ".");
    }
  }
}
