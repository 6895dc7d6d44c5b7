package io.signalbox.engine.definition;

/** Explains why a DSL call type is not supported, and what to use instead. */
final class UnsupportedCalls {
  static String explain(String function) {
    return switch (function) {
      case "grpc" ->
          "calls of grpc are not supported; call the service's HTTP interface"
              + " with call: http or call: openapi";
      default ->
          "calls of "
              + function
              + " are not supported: the gateway receives and sends CloudEvents over HTTP; use"
              + " listen, emit or call: http";
    };
  }
}
