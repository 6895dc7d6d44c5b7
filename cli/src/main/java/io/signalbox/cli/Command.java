package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The base class of commands that call the server. It provides the connection options and the
 * choice between text and JSON output.
 */
@CommandLine.Command(mixinStandardHelpOptions = true, version = Signalbox.VERSION)
abstract class Command implements Callable<Integer> {
  @Mixin private Connection connection = new Connection();

  @Option(names = "--json", description = "Print JSON instead of text.")
  private boolean json;

  final PrintStream out = System.out;

  /**
   * Executes the command and returns the exit code. An expected failure is thrown as a {@link
   * Trouble}.
   */
  abstract int carryOut(Gateway gateway) throws Trouble;

  @Override
  public final Integer call() throws Trouble {
    try (Gateway gateway = connection.open()) {
      return carryOut(gateway);
    }
  }

  final Connection connection() {
    return connection;
  }

  final boolean forMachines() {
    return json;
  }

  final void show(JsonNode node) {
    out.println(Json.pretty(node));
  }
}
