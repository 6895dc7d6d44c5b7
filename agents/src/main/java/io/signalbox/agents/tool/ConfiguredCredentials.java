package io.signalbox.agents.tool;

import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.protocol.run.Perform;
import io.signalbox.text.credential.PlainCredentials;
import java.util.ArrayList;
import java.util.List;

/** The credentials of HTTP tools and built-in tools, in the forms in which they are masked. */
final class ConfiguredCredentials {
  private record Credential(String label, String value) {}

  private final List<Credential> credentials = new ArrayList<>();

  ConfiguredCredentials(ToolSettings settings) {
    settings.credentials().forEach((name, it) -> add(label(name), it.value().value()));
    for (ToolSet tools : settings.toolSets()) {
      tools.credentials().forEach(it -> add(it.label(), it.secret().value()));
    }
  }

  private void add(String label, String value) {
    credentials.add(new Credential(label, value));
    // A service may echo a token without its scheme, such as "Bearer".
    int space = value.indexOf(' ');
    if (space > 0) {
      credentials.add(new Credential(label, value.substring(space).strip()));
    }
  }

  /** Adds the credential of the call's tool, and all others that are long enough, to the masker. */
  void addTo(SecretMasker masker, Perform call) {
    var own = label(call.tool().map(it -> it.config().path("credential").asText("")).orElse(""));
    // A tool that an earlier version stored may have credentials in its config.
    for (var plain :
        call.tool().map(it -> PlainCredentials.findIn(it.config())).orElse(List.of())) {
      masker.addSensitiveValue(plain, "config");
      masker.addUnreferencedValue(plain.substring(plain.indexOf(' ') + 1), "config");
    }
    for (var credential : credentials) {
      if (credential.label().equals(own)) {
        masker.addSensitiveValue(credential.value(), credential.label());
      } else {
        masker.addUnreferencedValue(credential.value(), credential.label());
      }
    }
  }

  private static String label(String name) {
    return "credentials." + name;
  }
}
