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
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The root command, which lists all subcommands. */
@Command(
    name = "signalbox",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    description = "An agent gateway for durable workflows and governed agents.",
    subcommands = {
      DeployCommand.class,
      ImportOpenApiCommand.class,
      ImportLiteLlmCommand.class,
      ExportCommand.class,
      DiffCommand.class,
      ApplyCommand.class,
      GetResourceCommand.class,
      ListResourcesCommand.class,
      DeleteResourceCommand.class,
      StartRunCliCommand.class,
      RunsCommand.class,
      WatchCommand.class,
      WhyCommand.class,
      ProblemsCommand.class,
      AffectedRunsCommand.class,
      ActionsCommand.class,
      ApprovalsCommand.class,
      DecisionCommand.ApproveCommand.class,
      DecisionCommand.RejectCommand.class,
      ResolveCommand.class,
      RunControlCommand.RetryCommand.class,
      AgentsCommand.class,
      EventsCommand.class,
      ProvidersCommand.class,
      SecretsCommand.class,
      PolicyTemplatesCommand.class,
      LoginCommand.class,
      KeysCommand.class,
      TeamsCommand.class,
      CorrectBudgetCommand.class,
      PricesCommand.class,
      PeopleCommand.class,
      SchedulesCommand.class,
      SeparationCommand.class,
      AuditCommand.class,
      RetentionCommand.class,
      CallsCommand.class,
      KnowledgeCommand.class,
      IncidentCommand.class,
      UsageCommand.class,
      OpenJobCommand.class,
      CallToolCommand.class,
      ReplayCommand.class,
      ReviewCommand.class,
      EvalCommand.class,
      SuitesCommand.class,
      DraftsCommand.class,
      CompareModelsCommand.class,
      StatusCommand.class,
      UpgradeCommand.class,
      DemoCommand.class
    })
final class SignalboxCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Specify a command.");
  }
}
