package io.signalbox.cli;

import io.signalbox.cli.admin.AuditCommand;
import io.signalbox.cli.admin.CallToolCommand;
import io.signalbox.cli.admin.CallsCommand;
import io.signalbox.cli.admin.CorrectBudgetCommand;
import io.signalbox.cli.admin.KeysCommand;
import io.signalbox.cli.admin.KnowledgeCommand;
import io.signalbox.cli.admin.OpenJobCommand;
import io.signalbox.cli.admin.PeopleCommand;
import io.signalbox.cli.admin.PolicyTemplatesCommand;
import io.signalbox.cli.admin.PricesCommand;
import io.signalbox.cli.admin.ProvidersCommand;
import io.signalbox.cli.admin.RetentionCommand;
import io.signalbox.cli.admin.SchedulesCommand;
import io.signalbox.cli.admin.SecretsCommand;
import io.signalbox.cli.admin.SeparationCommand;
import io.signalbox.cli.admin.TeamsCommand;
import io.signalbox.cli.admin.UsageCommand;
import io.signalbox.cli.demo.DemoCommand;
import io.signalbox.cli.litellm.ImportLiteLlmCommand;
import io.signalbox.cli.regression.CompareModelsCommand;
import io.signalbox.cli.regression.DraftsCommand;
import io.signalbox.cli.regression.EvalCommand;
import io.signalbox.cli.regression.ReplayCommand;
import io.signalbox.cli.regression.ReviewCommand;
import io.signalbox.cli.regression.SuitesCommand;
import io.signalbox.cli.resource.ApplyCommand;
import io.signalbox.cli.resource.DeleteResourceCommand;
import io.signalbox.cli.resource.DeployCommand;
import io.signalbox.cli.resource.DiffCommand;
import io.signalbox.cli.resource.ExportCommand;
import io.signalbox.cli.resource.GetResourceCommand;
import io.signalbox.cli.resource.ListResourcesCommand;
import io.signalbox.cli.setup.SetupReviewCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.AutoComplete.GenerateCompletion;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * The tree of commands: a few nouns, each with its verbs. The name that a verb's own class declares
 * is its hidden alias without the noun, as which earlier releases knew it.
 */
@Command(
    name = "signalbox",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    customSynopsis = "signalbox COMMAND [SUBCOMMAND] [--help]",
    footer = "To work on Signalbox itself, use build, test, package and bench.")
final class SignalboxCommand {
  /** These nouns are kinds of resources. */
  private static final Set<String> KINDS = Set.of("agents", "tools", "workflows");

  /** These commands print their list when they stand alone, and take no ID. */
  private static final Set<String> LISTS =
      Set.of(
          "audit",
          "people",
          "secrets",
          "teams",
          "models prices",
          "models providers",
          "resources templates",
          "tools actions",
          "workflows schedules");

  private final List<Noun> nouns = new ArrayList<>();

  private SignalboxCommand() {
    noun(DemoCommand.class, "Try Signalbox on a sample or on your own repository.");
    noun(LoginCommand.class);
    group("server", "Start, stop, inspect, back up and upgrade a server.")
        .verbs(LauncherCommands.start(), LauncherCommands.stop(), StatusCommand.class)
        .verbs(LauncherCommands.logs(), LauncherCommands.dataDir(), UpgradeCommand.class)
        .verbs(DefaultsCommand.class, ResumeCopyCommand.class)
        .verb("retention", ServerRetentionCommand.class)
        .verbs(LauncherCommands.backup(), LauncherCommands.restore())
        .verb("run", LauncherCommands.serve());
    group("resources", "Apply policies, webhooks (hook, channel) and other resources.")
        .verbs(ApplyCommand.class, DiffCommand.class, ExportCommand.class, DeployCommand.class)
        .verbs(ListResourcesCommand.class, GetResourceCommand.class, DeleteResourceCommand.class)
        .verbs(PolicyTemplatesCommand.class, ImportLiteLlmCommand.class);
    group("models", "Add providers and prices, and see calls, usage and cost.")
        .verbs(ProvidersCommand.class, PricesCommand.class, CallsCommand.class, UsageCommand.class)
        .verb("compare", CompareModelsCommand.class);
    group("tools", "Import and call tools, and list the actions that they took.")
        .verbs(CallToolCommand.class, ImportOpenApiCommand.class, ActionsCommand.class)
        .verbs(TrustToolsCommand.class, LauncherCommands.connector(), LauncherCommands.sandbox());
    noun(AgentsCommand.class, "Manage the versions, drafts, knowledge and jobs of agents.")
        .verbs(DraftsCommand.class, KnowledgeCommand.class, OpenJobCommand.class);
    group("workflows", "Run and test workflows, and set up the compliance review.")
        .verbs(StartRunCliCommand.class, SchedulesCommand.class, SetupReviewCommand.class)
        .verb("test", LauncherCommands.tryWorkflows())
        .verb("send-events", EventsCommand.class);
    noun(RunsCommand.class, "List, show, search, watch, retry and cancel runs, or ask why.")
        .verbs(SearchCommand.class, WatchCommand.class, WhyCommand.class)
        .verbs(UnresolvedCommand.class, ResolveCommand.class)
        .verbs(RunControlCommand.RetryCommand.class, RunControlCommand.CancelCommand.class)
        .verbs(RunControlCommand.MigrateCommand.class, RunControlCommand.ForkCommand.class);
    noun(ApprovalsCommand.class, "List, show, approve and reject approval requests.")
        .verbs(DecisionCommand.ApproveCommand.class, DecisionCommand.RejectCommand.class);
    noun(ProblemsCommand.class, "List the causes of failed runs, and repair the runs.")
        .verbs(AffectedRunsCommand.class);
    noun(SuitesCommand.class, "Test agents on past work, with replays and evaluations.")
        .verbs(EvalCommand.class, ReplayCommand.class)
        .verb("review-replay", ReviewCommand.class);
    noun(KeysCommand.class);
    noun(SecretsCommand.class);
    noun(TeamsCommand.class, "List teams, and set their members, budgets and separation.")
        .verbs(SeparationCommand.class, CorrectBudgetCommand.class);
    noun(PeopleCommand.class);
    noun(AuditCommand.class, "List and verify the audit log, set retention, trace incidents.")
        .verbs(LauncherCommands.verify(), RetentionCommand.class, IncidentCommand.class);
    var completion = CommandSpec.forAnnotatedObject(new GenerateCompletion()).name("completion");
    completion
        .usageMessage()
        .description(
            "Print the completion script. Save it with `signalbox completion >FILE`, and `source` that file in ~/.bashrc or ~/.zshrc.");
    noun(completion, "Print the completion script for bash and zsh.");
  }

  /** Replaces {@code NOUN list} with the command that prints that list, if it is another one. */
  static List<String> expandList(List<String> args) {
    int verb = args.indexOf("list");
    if (verb < 1) {
      return args;
    }
    List<String> before = args.subList(0, verb);
    String noun = String.join(" ", before);
    if (!KINDS.contains(noun) && !LISTS.contains(noun)) {
      return args;
    }
    var words = new ArrayList<>(KINDS.contains(noun) ? List.of("resources", "list", noun) : before);
    words.addAll(args.subList(verb + 1, args.size()));
    return words;
  }

  /** Returns a parser with only the commands that these arguments need, which starts faster. */
  static CommandLine parserFor(List<String> args) {
    var tree = new SignalboxCommand();
    var root = new CommandLine(tree);
    String first = args.isEmpty() ? "" : args.getFirst();
    for (Noun noun : tree.nouns) {
      noun.verbs.values().stream()
          .filter(it -> name(it).equals(first))
          .forEach(root::addSubcommand);
      if (name(noun.command).equals(first) && !first.equals("completion")) {
        root.addSubcommand(noun.parserFor(args.subList(1, args.size())));
      }
    }
    if (root.getSubcommands().isEmpty()) {
      tree.nouns.forEach(it -> root.addSubcommand(it.parserFor(List.of())));
    }
    return root.setAllowSubcommandsAsOptionParameters(true);
  }

  private Noun group(String name, String summary) {
    var spec = CommandSpec.create().name(name).versionProvider(new VersionProvider());
    return noun(spec.mixinStandardHelpOptions(true), summary);
  }

  private Noun noun(Object command, String... summary) {
    nouns.add(new Noun(command, List.of(summary), new LinkedHashMap<>()));
    return nouns.getLast();
  }

  private static String name(Object command) {
    return command instanceof Class<?> type
        ? type.getAnnotation(Command.class).name()
        : ((CommandSpec) command).name();
  }

  /** A command and its verbs, each of which is an annotated class or a {@link CommandSpec}. */
  private record Noun(Object command, List<String> summary, Map<String, Object> verbs) {
    Noun verbs(Object... commands) {
      List.of(commands).forEach(it -> verb(name(it), it));
      return this;
    }

    Noun verb(String name, Object verb) {
      verbs.put(name, verb);
      return this;
    }

    CommandLine parserFor(List<String> args) {
      var noun = new CommandLine(command);
      noun.getCommandSpec().usageMessage().header(summary.toArray(String[]::new));
      if ((command == RunsCommand.class || command == ApprovalsCommand.class) && showsOne(args)) {
        return noun;
      }
      for (var entry : verbs.entrySet()) {
        var verb = new CommandLine(entry.getValue()).setCommandName(entry.getKey());
        verb.getCommandSpec().preprocessor((_, _, _, _) -> requireFirst(verb, args));
        noun.addSubcommand(verb);
      }
      return noun;
    }

    /** A single word is an ID even if a verb has that name: {@code runs why} shows a run. */
    private boolean showsOne(List<String> args) {
      var alone = new CommandLine(command).setExpandAtFiles(false);
      try {
        var parsed = alone.parseArgs(args.toArray(String[]::new));
        return parsed.hasMatchedPositional(0) && !parsed.isUsageHelpRequested();
      } catch (ParameterException needsVerb) {
        return false;
      }
    }

    /** A verb would ignore an option before it, such as {@code --url}, and call another server. */
    private static boolean requireFirst(CommandLine verb, List<String> args) {
      if (args.indexOf(verb.getCommandName()) > 0) {
        throw new ParameterException(verb, "Put all options and arguments after the subcommand.");
      }
      return false; // The parser continues as usual.
    }
  }
}
