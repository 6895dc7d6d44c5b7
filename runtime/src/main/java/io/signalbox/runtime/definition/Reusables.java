package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.Set;

/** Resolves references to the components that a definition declares under {@code use}. */
final class Reusables {
  private static final Set<String> SECTIONS =
      Set.of(
          "authentications",
          "errors",
          "retries",
          "secrets",
          "timeouts",
          "functions",
          "catalogs",
          "extensions");

  /** The sections that are lists instead of maps of named entries. */
  private static final Set<String> LISTS = Set.of("extensions", "secrets");

  private final Place use;
  private final Findings findings;

  Reusables(Place use, Findings findings) {
    this.use = use;
    this.findings = findings;
    if (!use.present() || !findings.object(use, "'use'")) {
      return;
    }
    use.node()
        .fieldNames()
        .forEachRemaining(
            name -> {
              if (SECTIONS.contains(name) && !LISTS.contains(name)) {
                findings.object(use.at(name), "'" + name + "'");
              }
            });
    findings.secrets.declare(use.at("secrets"), findings);
    findings.only(use, "'use'", SECTIONS);
  }

  /**
   * Returns the node itself or, if it is a name, the declaration of that name. An undeclared name
   * records an error and returns a missing node.
   */
  Place resolve(Place place, String section) {
    if (!place.node().isTextual()) {
      return place;
    }
    Place declared = use.at(section).at(place.text());
    if (!declared.present()) {
      findings.fault(
          place,
          "there is no '%s' in use.%s; declare it there or define it inline"
              .formatted(place.text(), section));
      return new Place(place.pointer(), MissingNode.getInstance());
    }
    return declared;
  }

  /** Returns the entries of a section, so that unused ones can be validated too. */
  JsonNode section(String name) {
    return use.node().path(name);
  }

  Place place(String section, String name) {
    return use.at(section).at(name);
  }
}
