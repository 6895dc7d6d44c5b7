package io.signalbox.engine.definition;

import io.signalbox.protocol.definition.WorkflowExtension;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads {@code use.extensions}, the tasks that run before and after other tasks. */
record WorkflowExtensionReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final Set<String> TARGETS =
      Set.of(
          "call",
          "composite",
          "emit",
          "for",
          "listen",
          "raise",
          "run",
          "set",
          "switch",
          "try",
          "wait",
          "all");

  List<WorkflowExtension> read(DefinitionNode location) {
    if (!location.isPresent()) {
      return List.of();
    }
    if (!location.node().isArray()) {
      validator.addError(
          location,
          "must be a list of named extensions, such as [{log: {extend: all, before: ...}}]");
      return List.of();
    }
    List<WorkflowExtension> extensions = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (int i = 0; i < location.node().size(); i++) {
      DefinitionNode item = location.at(i);
      if (!item.node().isObject() || item.node().size() != 1) {
        validator.addError(item, "must be an object with one key, the extension's name");
        continue;
      }
      String name = item.node().fieldNames().next();
      if (!seen.add(name)) {
        validator.addError(item.at(name), "there is another extension '" + name + "'; rename one");
      }
      readExtension(item.at(name)).ifPresent(extensions::add);
    }
    return extensions;
  }

  private Optional<WorkflowExtension> readExtension(DefinitionNode location) {
    if (!validator.requireObject(
        location, "an extension", Set.of("extend", "when", "before", "after"))) {
      return Optional.empty();
    }
    String extend = validator.requiredText(location, "extend", "an extension");
    if (!extend.isEmpty() && !TARGETS.contains(extend)) {
      validator.addError(
          location.at("extend"), "must be one of " + String.join(", ", new TreeSet<>(TARGETS)));
    }
    if (!location.at("before").isPresent() && !location.at("after").isPresent()) {
      validator.addError(location, "an extension needs 'before' or 'after'");
    }
    VariableScope names = VariableScope.EVERYWHERE;
    var when = validator.readExpression(location.at("when"), names);
    var before = compilation.stepLists.readIfPresent(location.at("before"), names, 1);
    var after = compilation.stepLists.readIfPresent(location.at("after"), names.plus("output"), 1);
    return Optional.of(new WorkflowExtension(location.pointer(), extend, when, before, after));
  }
}
