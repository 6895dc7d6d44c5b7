package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import java.math.BigDecimal;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code correct-budget} command, which sets what a budget has counted in this period. */
@CommandLine.Command(
    name = "correct-budget",
    description = {
      "Set what a budget has counted in its current period.",
      "Give at least one total. The others stay as they are."
    })
public final class CorrectBudgetCommand extends ServerCommand {
  @Parameters(paramLabel = "NAME", description = "The budget's name.")
  private String name = "";

  @Option(
      names = "--value",
      paramLabel = "VALUE",
      description = "The counter, if the budget counts values separately.")
  private Optional<String> value = Optional.empty();

  @Option(names = "--money", paramLabel = "DOLLARS", description = "The dollars that were spent.")
  private Optional<BigDecimal> money = Optional.empty();

  @Option(names = "--calls", paramLabel = "N", description = "The calls that were made.")
  private Optional<Long> calls = Optional.empty();

  @Option(names = "--tokens", paramLabel = "N", description = "The tokens that were used.")
  private Optional<Long> tokens = Optional.empty();

  @Option(names = "--time", paramLabel = "PT10M", description = "The time that the calls took.")
  private Optional<String> time = Optional.empty();

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      required = true,
      description = "The reason, for the audit log.")
  private String reason = "";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode correction = CliJson.object().put("reason", reason);
    value.ifPresent(it -> correction.put("value", it));
    ObjectNode used = correction.putObject("used");
    money.ifPresent(it -> used.put("money", it));
    calls.ifPresent(it -> used.put("calls", it));
    tokens.ifPresent(it -> used.put("tokens", it));
    time.ifPresent(it -> used.put("time", it));
    JsonNode result =
        client.post("/v1/budgets/" + CliPathEncoder.encode(name) + "/corrections", correction);
    return show(result, () -> used.fieldNames().forEachRemaining(it -> print(result, it)));
  }

  private void print(JsonNode result, String measure) {
    String before = result.path("before").path(measure).asText();
    String after = result.path("used").path(measure).asText();
    out.println("Corrected %s of budget %s from %s to %s.".formatted(measure, name, before, after));
  }
}
