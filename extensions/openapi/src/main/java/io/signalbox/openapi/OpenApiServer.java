package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.support.CallException;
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
record OpenApiServer(URI document, String url, Map<String, JsonNode> variables) {
  private static final Pattern VARIABLE = Pattern.compile("\\{([^{}]+)}");
  private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9_-]+");
  private static final Pattern DOTTED = Pattern.compile("[A-Za-z0-9_-]+(\\.[A-Za-z0-9_-]+)*");

  OpenApiServer {
    variables = Map.copyOf(variables);
  }

  /**
   * Returns the address without a trailing slash. Variables come from the arguments or from the
   * document's defaults.
   */
  String address(JsonNode arguments) throws CallException {
    var filled = new StringBuilder();
    int position = 0;
    for (var match : VARIABLE.matcher(url).results().toList()) {
      filled.append(url, position, match.start()).append(variableValue(match.group(1), arguments));
      position = match.end();
    }
    return resolve(filled.append(url.substring(position)).toString()).replaceAll("/+$", "");
  }

  private String variableValue(String name, JsonNode arguments) throws CallException {
    var variable = variables.get(name);
    var allowed = variable == null ? null : variable.path("enum");
    var defaultValue =
        variable == null
            ? ""
            : variable.path("default").asText(variable.path("enum").path(0).asText(""));
    if (arguments.path(name).isValueNode() && !arguments.path(name).isNull()) {
      var given = ParameterSerializer.text(arguments.path(name));
      boolean isAllowed =
          allowed != null && allowed.valueStream().anyMatch(it -> it.asText().equals(given));
      if (!isAllowed
          && ((allowed != null && !allowed.isEmpty())
              || !(defaultValue.contains(".") ? DOTTED : PLAIN).matcher(given).matches())) {
        String detail =
            "/parameters/%s: is not a valid value for the server's address %s".formatted(name, url);
        throw CallException.failed("validation", 400, detail);
      }
      return given;
    }
    if (variable == null || (!variable.has("default") && defaultValue.isEmpty())) {
      throw OpenApiDocument.unusable(
          "the server's variable '" + name + "' has no default; pass it as a parameter");
    }
    return defaultValue;
  }

  private String resolve(String server) throws CallException {
    try {
      var address = document.resolve(server);
      if (address.getHost() == null) {
        throw OpenApiDocument.unusable(
            "its server '" + server + "' is relative, and the document was not loaded from a host");
      }
      return address.toString();
    } catch (IllegalArgumentException _) {
      throw OpenApiDocument.unusable("its server '" + server + "' is not an address");
    }
  }
}
