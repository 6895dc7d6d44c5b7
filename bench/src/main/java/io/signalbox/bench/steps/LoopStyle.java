package io.signalbox.bench.steps;

import io.signalbox.bench.kit.BenchHttpConnection;
import java.io.IOException;
import java.util.List;

/** Two ways to execute a given number of steps in one run. A step is one call of {@code echo}. */
enum LoopStyle {
  /** A counter and a flow directive that jumps back. */
  GOTO(
      """
      do:
        - begin: {set: {n: 0, of: '${ .of }'}}
        - look:
            switch:
              - over: {when: '.n >= .of', then: end}
              - more: {then: step}
        - step: {call: tool, with: {tool: echo, arguments: {n: '${ .n + 1 }', of: '${ .of }'}}, then: look}
      """),
  /** A {@code for} over a list in the run's input. */
  FOR(
      """
      do:
        - all:
            for: {each: item, in: '.items'}
            do:
              - step: {call: tool, with: {tool: echo, arguments: {n: '${ $item }'}}}
      """);

  private final String tasks;

  LoopStyle(String tasks) {
    this.tasks = tasks;
  }

  String text() {
    return name().toLowerCase(java.util.Locale.ROOT);
  }

  static List<LoopStyle> all() {
    return List.of(values());
  }

  void deploy(BenchHttpConnection connection) throws IOException {
    String document =
        "document: {dsl: '1.0.3', namespace: bench, name: steps-"
            + text()
            + ", version: '1.0.0'}\n";
    connection.deploy(document + tasks);
  }

  /** Returns the request that starts a run with the given number of steps. */
  String startRequest(String id, int steps) {
    return "{\"id\": \""
        + id
        + "\", \"workflow\": {\"namespace\": \"bench\", \"name\": \"steps-"
        + text()
        + "\"}, \"input\": "
        + input(steps)
        + "}";
  }

  private String input(int steps) {
    if (this == GOTO) {
      return "{\"of\": " + steps + "}";
    }
    StringBuilder items = new StringBuilder("{\"items\": [");
    for (int i = 0; i < steps; i++) {
      items.append(i == 0 ? "" : ",").append(i);
    }
    return items.append("]}").toString();
  }
}
