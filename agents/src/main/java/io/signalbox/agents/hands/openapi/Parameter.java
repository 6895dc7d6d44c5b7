package io.signalbox.agents.hands.openapi;

/**
 * A parameter of an operation, or a field of a form.
 *
 * @param place {@code path}, {@code query}, {@code header}, {@code cookie} or {@code form}
 * @param schema the name of its schema among the operation's schemas
 * @param style the OpenAPI 3 style in which an array or object is serialized
 * @param reserved whether reserved URI characters stay unencoded
 * @param type the media type in which the value is serialized instead of a style; empty if none
 */
record Parameter(
    String name,
    String place,
    boolean required,
    String schema,
    String style,
    boolean explode,
    boolean reserved,
    String type) {

  /** Creates an optional parameter with the default style of its location. */
  static Parameter plain(String name, String place) {
    boolean form = !place.equals("path") && !place.equals("header");
    return new Parameter(name, place, false, "", form ? "form" : "simple", form, false, "");
  }

  /** Returns a copy that is required. */
  Parameter needed() {
    return new Parameter(name, place, true, schema, style, explode, reserved, type);
  }

  /** Returns a copy whose value is serialized as this media type. */
  Parameter as(String type) {
    return new Parameter(name, place, required, schema, style, explode, reserved, type);
  }
}
