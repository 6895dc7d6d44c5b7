package io.signalbox.engine.definition;

import io.signalbox.protocol.run.SecretMarker;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the secrets that a definition declares and the fields that its expressions read. A secret
 * is either a string or an object with fields, and this must be known before its value is
 * available.
 */
final class SecretUsageTracker {
  private static final String ACCESSOR =
      "(?:\\.([A-Za-z_][A-Za-z0-9_]*)|\\.?\\[\\s*\"([^\"]*)\"\\s*]|\\.\"([^\"]*)\")";
  private static final Pattern USE =
      Pattern.compile("\\$secrets\\b" + ACCESSOR + "?" + ACCESSOR + "?");
  private static final Pattern AUTHORIZATION = Pattern.compile("\\$authorization\\b");

  private final Set<String> declared = new LinkedHashSet<>();
  private final Map<String, Set<String>> fields = new TreeMap<>();
  private final Map<String, DefinitionNode> usedAsString = new HashMap<>();
  private boolean usesAuthorization;

  void declare(DefinitionNode secrets, DefinitionValidator validator) {
    if (!secrets.isPresent()) {
      return;
    }
    if (!secrets.node().isArray()) {
      validator.addError(secrets, "must be a list of secret names");
      return;
    }
    for (int i = 0; i < secrets.node().size(); i++) {
      DefinitionNode entry = secrets.at(i);
      if (!entry.node().isTextual() || !SecretMarker.NAME.matcher(entry.text()).matches()) {
        validator.addError(entry, "must be a name of 1 to 63 letters, digits, '_' and '-'");
      } else if (entry.text().equals(SecretMarker.AUTHORIZATION)) {
        validator.addError(entry, "a secret cannot be named 'authorization'");
      } else {
        declared.add(entry.text());
      }
    }
  }

  /** Records the secrets that an expression uses. */
  void scanExpression(DefinitionNode location, String expression, DefinitionValidator validator) {
    usesAuthorization |= AUTHORIZATION.matcher(expression).find();
    Matcher uses = USE.matcher(expression);
    while (uses.find()) {
      String name = accessorName(uses, 1);
      if (name == null) {
        if (declared.isEmpty()) {
          validator.addError(
              location, "the definition declares no secrets; name them in use.secrets");
        }
        continue;
      }
      recordUse(location, name, accessorName(uses, 4), validator);
    }
  }

  private void recordUse(
      DefinitionNode location, String name, @Nullable String field, DefinitionValidator validator) {
    requireDeclared(location, name, validator);
    if (field == null) {
      usedAsString.put(name, location);
    } else if (!SecretMarker.NAME.matcher(field).matches()) {
      validator.addError(location, "'" + field + "' cannot be a field of a secret");
    } else {
      fields.computeIfAbsent(name, _ -> new TreeSet<>()).add(field);
    }
    DefinitionNode stringUse = usedAsString.get(name);
    if (stringUse != null && fields.containsKey(name)) {
      validator.addError(
          stringUse,
          "the secret '" + name + "' is used as a string here and with fields elsewhere");
    }
  }

  /** Records an error if the secret is not declared. */
  void requireDeclared(DefinitionNode location, String name, DefinitionValidator validator) {
    if (!declared.contains(name)) {
      validator.addError(location, "there is no '" + name + "' in use.secrets; declare it there");
    }
  }

  /**
   * Returns every secret available to expressions, with its fields. A secret without fields is a
   * string.
   */
  Map<String, Set<String>> secretFields() {
    Map<String, Set<String>> result = new HashMap<>();
    declared.forEach(name -> result.put(name, fields.getOrDefault(name, Set.of())));
    if (usesAuthorization) {
      result.put(SecretMarker.AUTHORIZATION, Set.of());
    }
    return result;
  }

  private static @Nullable String accessorName(Matcher uses, int group) {
    for (int i = group; i < group + 3; i++) {
      if (uses.group(i) != null) {
        return uses.group(i);
      }
    }
    return null;
  }
}
