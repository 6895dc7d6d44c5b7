package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Set;

/** Resolves references to the components that a definition declares under {@code use}. */
final class ReusableComponents {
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
  private static final Set<String> LIST_SECTIONS = Set.of("extensions", "secrets");

  private final DefinitionNode use;
  private final DefinitionValidator validator;

  ReusableComponents(DefinitionNode use, DefinitionValidator validator) {
    this.use = use;
    this.validator = validator;
    if (!use.isPresent() || !validator.requireObject(use, "'use'")) {
      return;
    }
    for (String name : use.fieldNames()) {
      if (SECTIONS.contains(name) && !LIST_SECTIONS.contains(name)) {
        validator.requireObject(use.at(name), "'" + name + "'");
      }
    }
    validator.secrets.declare(use.at("secrets"), validator);
    validator.allowOnly(use, "'use'", SECTIONS);
  }

  /**
   * Returns the node itself or, if it is a name, the declaration of that name. An undeclared name
   * records an error and returns a missing node.
   */
  DefinitionNode resolve(DefinitionNode location, String section) {
    if (!location.node().isTextual()) {
      return location;
    }
    DefinitionNode declared = use.at(section).at(location.text());
    if (!declared.isPresent()) {
      validator.addError(
          location,
          "there is no '%s' in use.%s; declare it there or define it inline"
              .formatted(location.text(), section));
      return new DefinitionNode(location.pointer(), MissingNode.getInstance());
    }
    return validator.admitExpansion(declared)
        ? declared
        : new DefinitionNode(location.pointer(), MissingNode.getInstance());
  }

  /** Returns the entries of a section, so that unused ones can be validated too. */
  List<String> namesIn(String section) {
    return use.at(section).fieldNames();
  }

  DefinitionNode declaration(String section, String name) {
    return use.at(section).at(name);
  }
}
