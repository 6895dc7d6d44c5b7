package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import java.net.URI;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The server of an operation.
 *
 * @param document the address of the document, against which a relative URL is resolved
 * @param url the URL template, with a {@code {name}} for each variable
 * @param variables the document's definitions of the variables
 */
record Server(URI document, String url, Map<String, JsonNode> variables) {
  private static final Pattern VARIABLE = Pattern.compile("\\{([^{}]+)}");
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_-]+");
  private static final Pattern DOTTED = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");

  Server {
    variables = Map.copyOf(variables);
  }

  /**
   * Returns the address without a trailing slash. Variables come from the arguments or from the
   * document's defaults.
   */
  String address(JsonNode arguments) throws Setback {
    var filled = new StringBuilder();
    int done = 0;
    for (var place : VARIABLE.matcher(url).results().toList()) {
      filled.append(url, done, place.start()).append(value(place.group(1), arguments));
      done = place.end();
    }
    return resolved(filled.append(url.substring(done)).toString()).replaceAll("/+$", "");
  }

  private String value(String name, JsonNode arguments) throws Setback {
    var variable = variables.get(name);
    var allowed = variable == null ? null : variable.path("enum");
    var otherwise =
        variable == null
            ? ""
            : variable.path("default").asText(variable.path("enum").path(0).asText(""));
    if (arguments.path(name).isValueNode() && !arguments.path(name).isNull()) {
      var given = Values.text(arguments.path(name));
      boolean known =
          allowed != null && allowed.valueStream().anyMatch(it -> it.asText().equals(given));
      if (!known
          && ((allowed != null && !allowed.isEmpty())
              || !(otherwise.contains(".") ? DOTTED : PLAIN).matcher(given).matches())) {
        throw Setback.failed(
            "validation",
            400,
            "/parameters/%s: is not a valid value for the server's address %s"
                .formatted(name, url)
                .formatted(name, url));
      }
      return given;
    }
    if (variable == null || (!variable.has("default") && otherwise.isEmpty())) {
      throw Document.broken(
          "the server's variable '" + name + "' has no default; pass it as a parameter");
    }
    return otherwise;
  }

  private String resolved(String server) throws Setback {
    try {
      var address = document.resolve(server);
      if (address.getHost() == null) {
        throw Document.broken(
            "its server '" + server + "' is relative, and the document was not loaded from a host");
      }
      return address.toString();
    } catch (IllegalArgumentException _) {
      throw Document.broken("its server '" + server + "' is not an address");
    }
  }
}
