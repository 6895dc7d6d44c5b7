package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.resource.KindAndName;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Turns credentials into secrets that name a variable or a file. It never stores a value. */
final class SecretImporter {
  static final String KIND = "secret";

  private static final Pattern SECRET_NAME =
      Pattern.compile("(?i)auth|key|token(?!s)|secret|passw|cookie|credential");
  private static final Pattern SECRET_VALUE =
      Pattern.compile("(?i)^(sk-|bearer |basic )|[a-z0-9]{24}|://[^/]*@");

  private final ImportLedger ledger;

  /** Deployments that have the same literal share a variable, and therefore a provider. */
  private final Map<String, String> variablesByLiteral = new HashMap<>();

  SecretImporter(ImportLedger ledger) {
    this.ledger = ledger;
  }

  /** Returns whether a value of the user's own choice, or a part of it, may be a credential. */
  static boolean mayBeSecret(Setting setting) {
    return setting.variable().isPresent()
        || (setting.value().isTextual()
            && (SECRET_NAME.matcher(setting.name()).find()
                || SECRET_VALUE.matcher(setting.value().asText()).find()))
        || setting.children().stream().anyMatch(SecretImporter::mayBeSecret);
  }

  /** Returns whether an address or a program's argument may have or announce a credential. */
  static boolean mayHoldSecret(String text) {
    boolean hasOption = text.startsWith("-") || text.matches("(?s).*[= ].*");
    return SECRET_VALUE.matcher(text).find()
        || text.contains("/sk-")
        || (hasOption && SECRET_NAME.matcher(text).find());
  }

  /**
   * Returns the name of the secret for a credential.
   *
   * @param usualVariable the variable that applies if the setting is absent
   */
  String of(Setting credential, String usualVariable) {
    String variable = variableOf(credential, usualVariable);
    String name = add(variable, CliJson.object().put("fromEnv", variable));
    credential.variable().ifPresent(_ -> credential.carry(KIND + " " + name));
    return name;
  }

  /** Returns the variable that holds a credential, or to which the user must move it. */
  String variableOf(Setting credential, String usualVariable) {
    if (!credential.isSet() || credential.variable().isPresent()) {
      return credential.variable().orElse(usualVariable);
    }
    boolean isJson = credential.value().isContainerNode();
    String literal = isJson ? credential.value().toString() : credential.requiredText();
    int number = variablesByLiteral.size() + 1;
    String variable =
        variablesByLiteral.computeIfAbsent(
            literal, _ -> "IMPORTED_" + usualVariable + "_" + number);
    credential.change(
        "The value is in no file. Put it in the environment variable " + variable + ".");
    return variable;
  }

  String ofFile(String preferredName, String path) {
    return add(preferredName, CliJson.object().put("fromFile", path));
  }

  private String add(String preferredName, ObjectNode spec) {
    return ledger.resources().entrySet().stream()
        .filter(it -> it.getKey().kind().equals(KIND) && it.getValue().equals(spec))
        .map(Map.Entry::getKey)
        .map(KindAndName::name)
        .findFirst()
        .orElseGet(() -> ledger.add(KIND, preferredName.toLowerCase(Locale.ROOT), spec));
  }
}
