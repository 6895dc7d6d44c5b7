package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.DisplayFormat;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code providers} command, which lists model providers. Its subcommands add and test them.
 */
@CommandLine.Command(
    name = "providers",
    description = "List, add or test model providers.",
    subcommands = {AddProviderCommand.class, ProvidersCommand.TestProviderCommand.class})
public final class ProvidersCommand extends ServerCommand {
  private static final int MAX_MODELS_SHOWN = 20;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    String whenEmpty = "There are no providers. Add one with `signalbox providers add NAME`.";
    return printItems(
        client.getAll("/v1/providers"), whenEmpty, "name", "kind", "baseUrl", "source");
  }

  /** Tests the connection, prints the result and returns the exit code. */
  static int test(GatewayClient client, String name, Optional<String> model, ServerCommand command)
      throws CliException {
    ObjectNode request = CliJson.object();
    model.ifPresent(it -> request.put("model", it));
    JsonNode result =
        client.query("/v1/providers/" + CliPathEncoder.encode(name) + "/test", request);
    boolean ok = result.path("ok").asBoolean();
    if (command.isJsonOutput()) {
      command.printJson(result);
      return ok ? 0 : 1;
    }
    command.out.println(
        ok ? AnsiStyle.GREEN.apply("The test passed. ") : AnsiStyle.RED.apply("The test failed. "),
        result.path("message").asText());
    List<String> models = DisplayFormat.texts(result.path("models"));
    models.stream().limit(MAX_MODELS_SHOWN).forEach(it -> command.out.println("  ", name, "/", it));
    if (models.size() > MAX_MODELS_SHOWN) {
      command.out.println(
          "  and %d more, which `signalbox providers test %s --json` lists"
              .formatted(models.size() - MAX_MODELS_SHOWN, name));
    }
    return ok ? 0 : 1;
  }

  @CommandLine.Command(name = "test", description = "Test the connection to a provider.")
  static final class TestProviderCommand extends ServerCommand {
    @Parameters(paramLabel = "NAME", description = "The provider's name.")
    private String name = "";

    @Option(
        names = "--model",
        paramLabel = "MODEL",
        description = "Ask this model for one token instead of listing the models.")
    private Optional<String> model = Optional.empty();

    @Override
    protected int execute(GatewayClient client) throws CliException {
      return test(client, name, model, this);
    }
  }
}
