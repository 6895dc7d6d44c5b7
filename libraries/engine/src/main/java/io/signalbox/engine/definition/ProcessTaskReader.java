package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the shell commands, scripts and containers of {@code run}, and rejects kinds that the
 * operator has not allowed.
 */
record ProcessTaskReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final Map<String, Set<String>> PROPERTIES =
      Map.of(
          "shell", Set.of("command", "arguments", "environment", "stdin"),
          "script", Set.of("language", "code", "source", "arguments", "environment", "stdin"),
          "container",
              Set.of(
                  "image",
                  "name",
                  "command",
                  "arguments",
                  "ports",
                  "volumes",
                  "environment",
                  "stdin",
                  "pullPolicy",
                  "lifetime"));

  /**
   * The properties that hold programs in other languages, where <code>${ }</code> has that
   * language's meaning.
   */
  private static final Set<String> PROGRAM_PROPERTIES = Set.of("command", "code");

  Optional<WorkflowTask> read(
      String kind, DefinitionNode process, ObjectNode with, VariableScope variables) {
    if (!validator.requireObject(
        process, "'" + kind + "'", PROPERTIES.getOrDefault(kind, Set.of()))) {
      return Optional.empty();
    }
    switch (kind) {
      case "shell" -> validator.requiredText(process, "command", "'shell'");
      case "script" -> checkScript(process);
      default -> checkContainer(process);
    }
    String processKind = kind.equals("script") ? "script:" + language(process) : kind;
    boolean allowed =
        compilation.permissions.processes().map(it -> it.contains(processKind)).orElse(true);
    if (!allowed && !validator.hasErrorNear(process.pointer())) {
      validator.addError(
          process,
          "processes of kind '%s' are not allowed here; the operator may allow them (signalbox.agents.tools.processes)"
              .formatted(processKind));
    }
    for (String property : Set.of("environment", "volumes", "ports")) {
      if (process.at(property).isPresent() && !process.at(property).isExpression()) {
        validator.requireObject(process.at(property), "'" + property + "'");
      }
    }
    checkTemplates(process, variables);
    with.put("process", processKind);
    process.node().properties().forEach(it -> with.set(it.getKey(), it.getValue()));
    return Optional.of(new WorkflowTask.Call(CallKind.PROCESS, with));
  }

  /**
   * A program is either literal or produced by one whole expression. Interpolating data into it
   * would allow code injection.
   */
  private void checkTemplates(DefinitionNode process, VariableScope variables) {
    for (String name : process.fieldNames()) {
      DefinitionNode part = process.at(name);
      boolean program = PROGRAM_PROPERTIES.contains(name) && part.node().isTextual();
      if (!program || !StringInterpolation.isInterpolated(part.text())) {
        validator.readTemplate(part, variables);
      } else if (name.equals("command") && !validator.alreadyValidated) {
        validator.addError(
            part,
            "would make data part of the command; pass it in 'arguments', as $1, or in"
                + " 'environment'");
      }
    }
  }

  /** Restores the original programs, which were rewritten together with all other strings. */
  static void restorePrograms(JsonNode original, ObjectNode with) {
    PROGRAM_PROPERTIES.stream().filter(original::has).forEach(it -> with.set(it, original.get(it)));
  }

  private void checkScript(DefinitionNode script) {
    validator.requiredText(script, "language", "'script'");
    if (script.at("source").isPresent()) {
      validator.addError(script.at("source"), "external scripts are not supported; use 'code'");
    } else {
      validator.requiredText(script, "code", "'script'");
    }
    String language = language(script);
    if (!language.isEmpty() && !Set.of("python", "js").contains(language)) {
      validator.addError(script.at("language"), "must be python or js");
    }
  }

  private void checkContainer(DefinitionNode container) {
    validator.requiredText(container, "image", "'container'");
    DefinitionNode lifetime = container.at("lifetime");
    if (lifetime.isPresent()
        && validator.requireObject(lifetime, "'lifetime'")
        && !Set.of("always", "never").contains(lifetime.at("cleanup").node().asText("always"))) {
      validator.addError(
          lifetime.at("cleanup"), "must be always or never: 'eventually' is not supported yet");
    }
  }

  private static String language(DefinitionNode script) {
    String language = script.at("language").text().toLowerCase(Locale.ROOT);
    return language.equals("javascript") ? "js" : language;
  }
}
