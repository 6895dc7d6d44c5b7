package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.ServerCommand;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code providers add} command, which stores a provider with its key and tests it. For an
 * existing provider, it changes only what the options name.
 */
@CommandLine.Command(
    name = "add",
    description = {
      "Add or change a provider, and test it.",
      "If the test fails, the exit code is 1, but a new provider stays stored."
    })
final class AddProviderCommand extends ServerCommand {
  private static final Pattern PRICE =
      Pattern.compile("(.+)=(\\d+(?:\\.\\d+)?)/(\\d+(?:\\.\\d+)?)");

  @Parameters(
      paramLabel = "NAME",
      description = "The provider's name. Its models are called NAME/MODEL.")
  private String name = "";

  @Option(
      names = "--kind",
      paramLabel = "KIND",
      description =
          "The default is NAME if that is a kind, and otherwise openai, which then needs --base-url.")
  private Optional<String> kind = Optional.empty();

  @Option(
      names = "--base-url",
      paramLabel = "URL",
      description = "The address of the API. The default is that of the kind.")
  private Optional<String> baseUrl = Optional.empty();

  @Option(
      names = "--key-env",
      paramLabel = "VARIABLE",
      description =
          "The environment variable with the API key, which replaces the value of the provider's secret.")
  private Optional<String> keyVariable = Optional.empty();

  @Option(
      names = "--secret",
      paramLabel = "NAME",
      description =
          "The secret with the API key. The default is the provider's current secret, or else NAME-api-key.")
  private Optional<String> secret = Optional.empty();

  @Option(
      names = "--price",
      paramLabel = "MODEL=IN/OUT",
      description = "Dollars per million input and output tokens. The model * stands for all.")
  private List<String> prices = List.of();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    Optional<ObjectNode> stored = findStored(client);
    ObjectNode provider = stored.isPresent() ? stored.get() : newProvider(client);
    kind.ifPresent(it -> provider.put("kind", it));
    baseUrl.ifPresent(it -> provider.put("baseUrl", it));
    secret.ifPresent(it -> provider.put("apiKeySecret", it));
    for (String price : prices) {
      addPrice(provider, price);
    }
    Optional<String> key =
        keyVariable.isPresent()
            ? Optional.of(SecretsCommand.readVariable(keyVariable.get()))
            : Optional.empty();
    if (stored.isPresent() && Stream.of(key, secret, baseUrl, kind).anyMatch(Optional::isPresent)) {
      requireWorking(client, provider.deepCopy(), key);
    }
    if (key.isPresent() && !provider.has("apiKeySecret")) {
      provider.put("apiKeySecret", name + "-api-key");
    }
    if (key.isPresent()) {
      storeKey(client, provider.path("apiKeySecret").asText(), key.get());
    }
    printWarnings(client.put("/v1/providers/" + CliPathEncoder.encode(name), provider));
    if (!isJsonOutput()) {
      out.println(
          "Saved the provider ", name, stored.isPresent() ? ", which existed already." : ".");
    }
    return ProvidersCommand.test(client, name, Optional.empty(), this);
  }

  private void storeKey(GatewayClient client, String secretName, String key) throws CliException {
    JsonNode saved = SecretsCommand.store(client, secretName, key, List.of());
    if (!isJsonOutput()) {
      boolean isNew = saved.path("version").asText().equals("1");
      out.println(isNew ? "Stored" : "Replaced", " the key in the secret ", secretName, ".");
    }
  }

  /** Tests a temporary copy, so that a wrong key or address never replaces one that is in use. */
  private void requireWorking(GatewayClient client, ObjectNode copy, Optional<String> key)
      throws CliException {
    String trial = "trial-" + UUID.randomUUID().toString().substring(0, 8);
    String path = "/v1/providers/" + trial;
    if (key.isPresent()) {
      SecretsCommand.store(client, trial, key.get(), List.of());
      copy.put("apiKeySecret", trial);
    }
    JsonNode result;
    try {
      client.put(path, copy);
      try {
        result = client.query(path + "/test", CliJson.object());
      } finally {
        client.delete(path + "?confirm=true");
      }
    } finally {
      if (key.isPresent()) {
        client.delete("/v1/secrets/" + trial + "?confirm=true");
      }
    }
    if (!result.path("ok").asBoolean()) {
      String cause = result.path("message").asText().replace(trial, name);
      throw CliException.local(
          "The provider " + name + " is unchanged, because the test failed: " + cause,
          "To change it without a test, use `signalbox secrets set` or `signalbox resources apply`.");
    }
  }

  private Optional<ObjectNode> findStored(GatewayClient client) throws CliException {
    for (JsonNode stored : client.getAll("/v1/providers")) {
      if (!stored.path("name").asText().equals(name)) {
        continue;
      }
      if (stored.path("source").asText().equals("file")) {
        throw CliException.local(
            "The gateway's settings or environment already configure the provider \""
                + name
                + "\".",
            "Use it as it is, or choose another name and give --kind.");
      }
      List<String> readOnly =
          List.of("name", "warnings", "digest", "source", "shadowed", "version", "createdAt");
      return Optional.of(stored.<ObjectNode>deepCopy().remove(readOnly));
    }
    return Optional.empty();
  }

  private ObjectNode newProvider(GatewayClient client) throws CliException {
    List<JsonNode> kinds = client.getAll("/v1/provider-kinds");
    boolean isKind = kinds.stream().anyMatch(it -> it.path("kind").asText().equals(name));
    // Without this check, a misspelled name would send its key to OpenAI.
    if (!isKind && kind.isEmpty() && baseUrl.isEmpty()) {
      throw CliException.local(
          "\"" + name + "\" is not a kind of provider.",
          "Give --kind, such as openai or anthropic, or give --base-url for a server with OpenAI's API.");
    }
    return CliJson.object().put("kind", isKind ? name : "openai");
  }

  private static void addPrice(ObjectNode provider, String text) throws CliException {
    Matcher price = PRICE.matcher(text);
    if (!price.matches()) {
      throw CliException.local(
          "\"" + text + "\" is not a price.",
          "Write MODEL=INPUT/OUTPUT in dollars per million tokens, such as llama3=0.2/0.6.");
    }
    ObjectNode rates = provider.withObjectProperty("prices").withObjectProperty(price.group(1));
    rates.put("input", new BigDecimal(price.group(2)));
    rates.put("output", new BigDecimal(price.group(3)));
  }
}
