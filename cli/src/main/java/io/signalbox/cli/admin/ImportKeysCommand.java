package io.signalbox.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import io.signalbox.cli.ServerCommand;
import io.signalbox.cli.TerminalWriter;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import picocli.CommandLine;
import picocli.CommandLine.Parameters;

/**
 * The {@code keys import} command. It creates keys last, so that a key never works without its
 * limits. It can be repeated, because it changes no existing key and never lowers a budget's count.
 */
@CommandLine.Command(
    name = "import",
    description = {
      "Import existing keys by their hashes.",
      "It can be repeated, and never brings back a revoked key."
    })
public final class ImportKeysCommand extends ServerCommand {
  private static final int MIN_STRONG_LENGTH = 20;

  @Parameters(paramLabel = "FILE", description = "The file .keys.json that import-litellm wrote.")
  private String file = "";

  @Override
  protected int execute(GatewayClient client) throws CliException {
    JsonNode input = CliJson.parse(InputReader.readFile(file), file);
    Predicate<JsonNode> isComplete =
        it -> it.has("principal") && (it.hasNonNull("secretHash") || it.has("secretFromEnv"));
    if (!input.path("keys").isArray() || !input.path("keys").valueStream().allMatch(isComplete)) {
      throw CliException.local(
          file + " must have a list keys, in which each key has a principal and a secretHash.",
          "Name the file .keys.json that `signalbox resources import-litellm` wrote.");
    }
    List<ObjectNode> keys = new ArrayList<>();
    for (JsonNode key : input.path("keys")) {
      keys.add(withHash((ObjectNode) key));
    }
    requireResources(client, input.path("requires"));
    int corrected = 0;
    for (JsonNode spent : input.path("spent")) {
      corrected += raiseCount(client, spent) ? 1 : 0;
    }
    ObjectNode result = CliJson.object().put("correctedBudgets", corrected);
    List.of("imported", "existing", "expired").forEach(result::putArray);
    for (ObjectNode key : keys) {
      result.withArrayProperty(create(client, key)).add(key.path("principal").asText());
    }
    int imported = result.path("imported").size();
    int existing = result.path("existing").size();
    return showLine(
        result,
        "Keys: %d imported, %d already known, %d expired. Budgets with earlier spending: %d."
            .formatted(imported, existing, result.path("expired").size(), corrected));
  }

  private static ObjectNode withHash(ObjectNode key) throws CliException {
    if (!key.has("secretFromEnv")) {
      return key;
    }
    String variable = key.remove("secretFromEnv").asText();
    String secret = System.getenv().getOrDefault(variable, "").strip();
    if (secret.isEmpty()) {
      throw CliException.local(
          "The environment variable %s is not set, so no key was imported.".formatted(variable),
          "Set it to the secret of %s, or remove that key from the file."
              .formatted(key.path("principal").asText()));
    }
    if (secret.length() < MIN_STRONG_LENGTH) {
      TerminalWriter.warn(
          "The key in " + variable + " is short enough to be guessed. Rotate it soon.");
    }
    return key.put("secretHash", sha256(secret));
  }

  /** Returns the digest in hex, as LiteLLM stores it for a key. */
  public static String sha256(String text) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java platform has SHA-256.", e);
    }
  }

  private static void requireResources(GatewayClient client, JsonNode required)
      throws CliException {
    Set<String> stored = new HashSet<>();
    for (String kind : List.of("team", "role", "budget")) {
      client
          .getAll("/v1/" + kind + "s")
          .forEach(it -> stored.add(kind + " " + it.path("name").asText()));
    }
    for (JsonNode resource : required) {
      String id = resource.path("kind").asText() + " " + resource.path("name").asText();
      if (!stored.contains(id)) {
        throw CliException.local(
            "The gateway lacks the %s, so no key was imported.".formatted(id),
            "Run `signalbox resources apply` with the folder first. If you removed that resource on purpose, remove it from the file too.");
      }
    }
  }

  private static boolean raiseCount(GatewayClient client, JsonNode spent) throws CliException {
    String path = "/v1/budgets/" + CliPathEncoder.encode(spent.path("budget").asText());
    if (!spent.path("money").isNumber()) {
      throw CliException.local("Each entry of spent needs a number in money.", "Correct the file.");
    }
    BigDecimal money = spent.path("money").decimalValue();
    Predicate<JsonNode> coversSpent =
        it -> it.at("/used/money").decimalValue().compareTo(money) >= 0;
    if (hasPassed(spent.path("until"))
        || client.get(path).path("usage").valueStream().anyMatch(coversSpent)) {
      return false;
    }
    ObjectNode correction = CliJson.object().put("reason", "Spent before the keys were imported");
    correction.putObject("used").put("money", money);
    client.post(path + "/corrections", correction);
    return true;
  }

  /** Returns the list of the result to which the key belongs. */
  private static String create(GatewayClient client, ObjectNode key) throws CliException {
    if (hasPassed(key.path("expires"))) {
      return "expired";
    }
    try {
      client.post("/v1/keys", key);
      return "imported";
    } catch (CliException refused) {
      if (refused.status() == 409) {
        return "existing";
      }
      throw refused.inFile(key.path("principal").asText());
    }
  }

  private static boolean hasPassed(JsonNode time) throws CliException {
    try {
      return time.isTextual() && Instant.parse(time.asText()).isBefore(Instant.now());
    } catch (DateTimeException _) {
      throw CliException.local(
          time.asText() + " is not a time.", "Write it as in 2030-01-31T00:00:00Z.");
    }
  }
}
