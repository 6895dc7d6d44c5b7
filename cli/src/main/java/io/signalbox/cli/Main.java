package io.signalbox.cli;

import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** The CLI's entry point. The exit code is 0 on success, 2 for a usage error and 1 otherwise. */
public final class Main {
  private static final int MAX_CAUSES = 10;

  /** These commands of the launcher have no help of their own, so they get the general help. */
  private static final List<String> WITHOUT_HELP =
      List.of("build", "test", "package", "bench", "version");

  /** Budgets have no noun of their own, and no noun with a similar spelling leads to them. */
  private static final String BUDGETS_HINT =
      "`signalbox teams` lists the budgets of teams, and `signalbox teams set NAME --budget 50/month` sets one. `signalbox resources list budgets` lists all budgets.";

  private Main() {}

  public static void main(String[] args) {
    System.exit(run(args));
  }

  static int run(String... args) {
    try {
      for (int i = 0; i < args.length; i++) {
        InputReader.requireDecoded(args[i], "Argument " + (i + 1));
      }
    } catch (CliException unreadable) {
      unreadable.print();
      return CommandLine.ExitCode.USAGE;
    }
    if (args.length > 0 && args[0].equals("help")) {
      var command = Stream.of(args).skip(1).takeWhile(it -> !it.startsWith("-"));
      return run(Stream.concat(command, Stream.of("--help")).toArray(String[]::new));
    }
    List<String> words = SignalboxCommand.expandList(List.of(args));
    return SignalboxCommand.parserFor(words)
        .setExpandAtFiles(
            false) // @FILE names a run's input, so picocli must not expand it into arguments.
        .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
        .setExecutionStrategy(Main::execute)
        .setParameterExceptionHandler((failure, _) -> handleUsageError(failure))
        .setExecutionExceptionHandler(
            (failure, command, _) -> {
              printFailure(failure);
              return command.getCommandSpec().exitCodeOnExecutionException();
            })
        .execute(words.toArray(String[]::new));
  }

  /** Refuses an unknown command, which picocli ignores when help is requested. */
  private static int execute(CommandLine.ParseResult parsed) {
    List<String> unknown = parsed.unmatched();
    if (!unknown.isEmpty() && !WITHOUT_HELP.contains(unknown.getFirst())) {
      throw new UnmatchedArgumentException(parsed.commandSpec().commandLine(), unknown);
    }
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Replaces picocli's own handler, which repeats the offending argument without escaping it. */
  private static int handleUsageError(ParameterException failure) {
    TerminalWriter.standardError().println(String.valueOf(failure.getMessage()));
    CommandLine command = failure.getCommandLine();
    if (command.getParent() == null
        && failure instanceof UnmatchedArgumentException unknown
        && unknown.getUnmatched().stream().limit(1).anyMatch(it -> it.matches("budgets?"))) {
      command.getErr().println(BUDGETS_HINT);
    } else if (!UnmatchedArgumentException.printSuggestions(blameVerb(failure), command.getErr())) {
      command.usage(command.getErr(), command.getColorScheme());
    }
    command.getErr().flush();
    return CommandLine.ExitCode.USAGE;
  }

  /**
   * A command such as {@code approvals} takes a misspelt verb for an ID, and refuses the real ID.
   */
  private static ParameterException blameVerb(ParameterException failure) {
    var spec = failure.getCommandLine().getCommandSpec();
    List<String> taken =
        spec.positionalParameters().stream().flatMap(it -> it.stringValues().stream()).toList();
    return failure instanceof UnmatchedArgumentException unknown
            && !unknown.isUnknownOption()
            && !spec.subcommands().isEmpty()
            && String.join("", taken).matches("[a-z-]+")
        ? new UnmatchedArgumentException(failure.getCommandLine(), taken)
        : failure;
  }

  private static void printFailure(Exception failure) {
    TerminalWriter err = TerminalWriter.standardError();
    if (failure instanceof CliException cliError) {
      cliError.print();
    } else {
      String message = "The CLI failed unexpectedly. This is a bug: ";
      err.println(AnsiStyle.RED.apply("signalbox: "), message, failure);
      printStackTrace(failure, err);
    }
  }

  private static void printStackTrace(Throwable failure, TerminalWriter err) {
    Throwable current = failure;
    for (int depth = 0; current != null && depth < MAX_CAUSES; depth++) {
      if (depth > 0) {
        err.println("Caused by: " + current);
      }
      for (StackTraceElement frame : current.getStackTrace()) {
        err.println("    at " + frame);
      }
      current = current.getCause();
    }
  }
}
