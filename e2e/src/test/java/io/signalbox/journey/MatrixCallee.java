package io.signalbox.journey;

import io.signalbox.journey.MatrixRow.Target;

/**
 * Something that a request or a definition of the matrix calls.
 *
 * @param namespace the namespace of a workflow, a crew or a memory scope, and otherwise {@code *}
 */
record MatrixCallee(Target kind, String namespace, String name) {

  static MatrixCallee shared(Target kind, String name) {
    return new MatrixCallee(kind, "*", name);
  }

  static MatrixCallee crew(String name) {
    return new MatrixCallee(Target.CREW, "crews", name);
  }

  /** Returns the permission that calling it needs, in its namespace. */
  String permission() {
    return switch (kind) {
      case TOOL -> "tool:" + name + ":call";
      case MODEL -> "model:" + name + ":call";
      case AGENT -> "agent:" + name + ":message";
      case WORKFLOW, CREW -> "run:start";
      case MEMORY, KNOWLEDGE -> "memory:" + name + ":write";
      case MEMORY_SEARCH -> "memory:" + name + ":read";
    };
  }

  /** Returns the built-in workflow that calls it. */
  String builtInWorkflow() {
    return kind == Target.TOOL ? "call-tool" : "ask-" + MatrixRow.words(kind);
  }

  /** Returns the arguments of a call, with the given spellings of its name and of the marker. */
  String arguments(String nameText, String text) {
    String form =
        switch (kind) {
          case TOOL -> "{tool: NAME, arguments: {text: TEXT}}";
          case MODEL -> "{model: NAME, request: {messages: [{role: user, content: TEXT}]}}";
          case AGENT -> "{agent: NAME, message: TEXT, data: {text: TEXT}}";
          case CREW -> "{crew: NAME, topic: TEXT, data: {text: TEXT}}";
          case WORKFLOW ->
              "{namespace: " + namespace + ", name: NAME, version: latest, input: {text: TEXT}}";
          case MEMORY, KNOWLEDGE -> "{scope: NAME, text: TEXT}";
          case MEMORY_SEARCH -> "{scope: NAME, query: TEXT}";
        };
    return form.replace("NAME", nameText).replace("TEXT", text);
  }
}
