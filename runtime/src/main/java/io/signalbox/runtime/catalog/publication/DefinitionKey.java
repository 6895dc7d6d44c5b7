package io.signalbox.runtime.catalog.publication;

/** An agent or a crew of a tenant. */
public record DefinitionKey(String tenant, String kind, String name) {
  /** Returns the form {@code KIND/NAME}. */
  public String text() {
    return kind + "/" + name;
  }
}
