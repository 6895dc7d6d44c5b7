package io.signalbox.cli;

import io.signalbox.cli.demo.Demo;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The root command, which lists all subcommands. */
@Command(
    name = "signalbox",
    mixinStandardHelpOptions = true,
    version = Signalbox.VERSION,
    description = "An agent gateway for durable workflows and governed agents.",
    subcommands = {
      Deploy.class,
      Run.class,
      Runs.class,
      Watch.class,
      Why.class,
      Approvals.class,
      Decision.Approve.class,
      Decision.Reject.class,
      Resolve.class,
      Events.class,
      Status.class,
      Demo.class
    })
final class Signalbox implements Runnable {
  static final String VERSION = "signalbox 0.1.0";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "Specify a command.");
  }
}
