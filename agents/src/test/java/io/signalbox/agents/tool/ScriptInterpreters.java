package io.signalbox.agents.tool;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;

/** The interpreters that the tests of scripts and stdio servers start. */
public final class ScriptInterpreters {
  private ScriptInterpreters() {}

  /** Skips the test if one of the interpreters cannot be started. */
  public static void require(String... interpreters) {
    for (String interpreter : interpreters) {
      try {
        new ProcessBuilder(interpreter, "--version").start().destroy();
      } catch (IOException _) {
        abort(interpreter + " is not installed");
      }
    }
  }
}
