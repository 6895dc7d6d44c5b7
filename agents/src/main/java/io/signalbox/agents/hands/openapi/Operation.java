package io.signalbox.agents.hands.openapi;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The information needed to build a request for an operation.
 *
 * @param server the base address to which the path is appended
 * @param path the path template, with a {@code {name}} for each path parameter
 * @param accept the media types of the response
 */
public record Operation(
    String id,
    String method,
    Server server,
    String path,
    List<Parameter> parameters,
    Optional<Body> body,
    List<String> accept,
    Schemas schemas) {
  public Operation {
    parameters = List.copyOf(parameters);
    accept = List.copyOf(accept);
  }

  /**
   * The request body that the operation accepts.
   *
   * @param name the argument that holds the body, unless its fields are passed individually
   */
  record Body(String name, boolean required, List<Media> offered) {
    Body {
      offered = List.copyOf(offered);
    }
  }

  /**
   * One supported encoding of the body.
   *
   * @param schema the name of its schema among the operation's schemas
   * @param fields the encodings of form fields that differ from the default
   */
  record Media(String type, String schema, Map<String, Parameter> fields) {
    Media {
      fields = Map.copyOf(fields);
    }
  }

  /** Returns whether the operation changes nothing on the server. */
  public boolean isSafe() {
    return switch (method) {
      case "GET", "HEAD", "OPTIONS", "TRACE" -> true;
      default -> false;
    };
  }

  /** Returns whether repeating the operation has no further effect. */
  public boolean isIdempotent() {
    return isSafe() || method.equals("PUT") || method.equals("DELETE");
  }
}
