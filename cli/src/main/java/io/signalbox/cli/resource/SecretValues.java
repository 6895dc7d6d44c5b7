package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.InputReader;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the values of the secrets that a plan creates from the sources that their files name. */
final class SecretValues {
  static final String KIND = "secret";

  /**
   * Returns the request body of each secret whose value can be read, and adds errors for others.
   */
  static Map<KindAndName, JsonNode> read(
      ChangePlan plan, Map<String, String> environment, List<String> errors) {
    Map<KindAndName, JsonNode> bodies = new HashMap<>();
    for (PlannedChange change : plan.changes()) {
      if (change.id().kind().equals(KIND) && change.is("create") && change.problem().isEmpty()) {
        LocalResource secret = plan.resource(change.id());
        try {
          bodies.put(secret.id(), CliJson.object().put("value", read(secret, environment)));
        } catch (CliException failure) {
          String problem =
              "The gateway lacks this secret. " + failure.getMessage() + " " + failure.hint();
          errors.add(secret.describe("", problem));
        }
      }
    }
    return bodies;
  }

  private static String read(LocalResource secret, Map<String, String> environment)
      throws CliException {
    if (secret.spec().hasNonNull("fromEnv")) {
      String variable = secret.spec().path("fromEnv").asText();
      String value = environment.getOrDefault(variable, "");
      if (value.isBlank()) {
        String message = "The environment variable " + variable + " is not set or is empty.";
        throw CliException.local(message, "Set it to the secret's value.");
      }
      InputReader.requireDecoded(value, "The environment variable " + variable);
      return value;
    }
    String name = secret.spec().path("fromFile").asText();
    try {
      Path file = Path.of(secret.source().file()).resolveSibling(name).toAbsolutePath();
      String value = InputReader.readFile(file).replaceFirst("\r?\n\\z", "");
      if (value.isBlank()) {
        throw CliException.local(file + " is empty.", "Write the secret's value to it.");
      }
      return value;
    } catch (InvalidPathException e) {
      throw CliException.local(name + " is not a usable path.", "Use a path of ASCII characters.");
    }
  }
}
