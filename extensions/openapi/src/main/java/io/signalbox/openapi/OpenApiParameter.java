package io.signalbox.openapi;

/**
 * A parameter of an operation, or a field of a form.
 *
 * @param location {@code path}, {@code query}, {@code header}, {@code cookie} or {@code form}
 * @param schema the name of its schema among the operation's schemas
 * @param style the OpenAPI 3 style in which an array or object is serialized
 * @param reserved whether reserved URI characters stay unencoded
 * @param type the media type in which the value is serialized instead of a style; empty if none
 */
record OpenApiParameter(
    String name,
    String location,
    boolean required,
    String schema,
    String style,
    boolean explode,
    boolean reserved,
    String type) {

  /** Creates an optional parameter with the default style of its location. */
  static OpenApiParameter withDefaults(String name, String location) {
    boolean form = !location.equals("path") && !location.equals("header");
    return new OpenApiParameter(
        name, location, false, "", form ? "form" : "simple", form, false, "");
  }

  /** Returns a copy that is required. */
  OpenApiParameter asRequired() {
    return new OpenApiParameter(name, location, true, schema, style, explode, reserved, type);
  }

  /** Returns a copy whose value is serialized as this media type. */
  OpenApiParameter withMediaType(String type) {
    return new OpenApiParameter(name, location, required, schema, style, explode, reserved, type);
  }

  /** Returns a copy whose value is the tool argument with this name. */
  OpenApiParameter asArgument(String argument, boolean required) {
    return new OpenApiParameter(name, location, required, argument, style, explode, reserved, type);
  }
}
