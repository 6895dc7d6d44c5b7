package io.signalbox.protocol.definition;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;

/** Specifies where control goes after a task completes. */
public sealed interface FlowDirective {
  /** Returns the directive as it is written in the DSL. */
  @JsonValue
  String text();

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static FlowDirective parse(String text) {
    return switch (text) {
      case "continue" -> new Continue();
      case "exit" -> new Exit();
      case "end" -> new End();
      case String name -> new Goto(name);
    };
  }

  /** Continues with the next task in the list. */
  record Continue() implements FlowDirective {
    @Override
    public String text() {
      return "continue";
    }
  }

  /** Leaves the enclosing task list. */
  record Exit() implements FlowDirective {
    @Override
    public String text() {
      return "exit";
    }
  }

  /** Ends the whole workflow. */
  record End() implements FlowDirective {
    @Override
    public String text() {
      return "end";
    }
  }

  /** Jumps to the named task in the same list. */
  record Goto(String task) implements FlowDirective {
    @Override
    public String text() {
      return task;
    }
  }
}
