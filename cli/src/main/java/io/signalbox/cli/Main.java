package io.signalbox.cli;

import java.io.PrintStream;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** The CLI's entry point. The exit code is 0 on success, 2 for a usage error and 1 otherwise. */
public final class Main {
  private Main() {}

  public static void main(String[] args) {
    System.exit(run(args));
  }

  static int run(String... args) {
    return new CommandLine(new SignalboxCommand())
        .setExpandAtFiles(
            false) // @FILE names a run's input, so picocli must not expand it into arguments.
        .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF))
        .setExecutionExceptionHandler((failure, _, _) -> handleFailure(failure))
        .execute(args);
  }

  /** Prints the error, its locations and the remedy to standard error. */
  static void printError(CliException cliError) {
    PrintStream err = System.err;
    err.println(AnsiStyle.RED.apply("signalbox: ") + cliError.summary());
    cliError.locations().forEach(location -> err.println("  at " + location));
    err.println("  hint: " + cliError.hint());
  }

  private static int handleFailure(Exception failure) {
    PrintStream err = System.err;
    if (failure instanceof CliException cliError) {
      printError(cliError);
    } else {
      err.println(
          AnsiStyle.RED.apply("signalbox: ")
              + "The CLI failed unexpectedly. This is a bug: "
              + failure);
      failure.printStackTrace(err);
    }
    return 1;
  }
}
