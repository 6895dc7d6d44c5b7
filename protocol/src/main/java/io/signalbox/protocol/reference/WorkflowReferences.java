package io.signalbox.protocol.reference;

import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.reference.ReferenceCollector.Place;
import io.signalbox.protocol.reference.ResourceReference.Relation;
import java.util.stream.Stream;

/** Finds the references of workflows and crews. It reads tasks, and never the data in them. */
record WorkflowReferences(ReferenceCollector found) {
  /** The depth at which nested tasks are no longer read. A valid definition is less deep. */
  private static final int MAX_DEPTH = 200;

  void workflow(Place definition) {
    Place use = definition.at("use");
    found.secrets(use.at("secrets"));
    use.at("functions").each().forEach(it -> task(it, 0));
    for (Place entry : use.at("extensions").each()) {
      for (Place extension : entry.each()) {
        tasks(extension.at("before"), 0);
        tasks(extension.at("after"), 0);
      }
    }
    tasks(definition.at("do"), 0);
  }

  private void tasks(Place list, int depth) {
    if (depth < MAX_DEPTH) {
      list.each().forEach(entry -> entry.each().forEach(it -> task(it, depth + 1)));
    }
  }

  private void task(Place task, int depth) {
    call(task.at("call").text(), task.at("with"), depth);
    found.workflow(task.at("run").at("workflow"));
    Stream.of(
            task.at("do"),
            task.at("try"),
            task.at("catch").at("do"),
            task.at("fork").at("branches"),
            task.at("foreach").at("do"),
            task.at("metadata").at("signalbox").at("compensate"))
        .forEach(it -> tasks(it, depth));
  }

  private void call(String function, Place with, int depth) {
    switch (function) {
      case "tool" -> found.tools(with.at("tool"), Relation.NEEDS);
      case "model" -> found.models(with.at("model"));
      case "approval" -> found.approval(with);
      case "crew" -> found.needs(ResourceId.CREW, with.at("crew"));
      case "memory" ->
          found.needs(ResourceId.KNOWLEDGE, with.at("scope").after(MemoryScope.KNOWLEDGE));
      case "map" -> tasks(with.at("do"), depth);
      case "agent" -> {
        found.needs(ResourceId.AGENT, with.at("agent"));
        found.needs(ResourceId.AGENT, with.at("members"));
        // A handoff can also name a person or a step.
        with.at("handoffs")
            .each()
            .forEach(it -> found.add(ResourceId.AGENT, it, Relation.MENTIONS));
      }
      default -> {}
    }
  }

  void crew(Place crew) {
    for (Place member : crew.at("members").each()) {
      found.needs(ResourceId.AGENT, member.value().isTextual() ? member : member.at("agent"));
      found.needs(ResourceId.CREW, member.at("crew"));
      found.approvers(member.at("person"));
      found.needs(ResourceId.CHANNEL, member.at("notify"));
    }
    found.needs(ResourceId.AGENT, crew.at("manager"));
    found.needs(ResourceId.AGENT, crew.at("selector").at("agent"));
    found.needs(ResourceId.AGENT, crew.at("vote").at("judge"));
    crew.at("tasks").each().forEach(it -> check(it.at("accept")));
    endCondition(crew.at("until"), 0);
  }

  private void endCondition(Place until, int depth) {
    if (until.value().isObject() && depth < MAX_DEPTH) {
      check(until.at("finish"));
      endCondition(until.at("not"), depth + 1);
      until.at("any").each().forEach(it -> endCondition(it, depth + 1));
      until.at("all").each().forEach(it -> endCondition(it, depth + 1));
    }
  }

  private void check(Place check) {
    found.tools(check.at("tool"), Relation.NEEDS);
    found.needs(ResourceId.AGENT, check.at("agent"));
    found.approvers(check.at("person"));
  }
}
