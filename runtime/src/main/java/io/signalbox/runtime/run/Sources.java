package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.definition.Task;
import io.signalbox.protocol.memory.Note;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Recalled;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolTaint;
import io.signalbox.runtime.taint.Content;
import io.signalbox.runtime.taint.Content.Trust;
import io.signalbox.runtime.taint.Pasted;
import io.signalbox.runtime.taint.Setting;
import io.signalbox.runtime.taint.Vouched;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Collects the inputs of a called agent for taint tracking: its task, its instructions and the
 * content that it has read.
 */
final class Sources {
  /** The argument of an agent call that holds the trusted part of the message. */
  static final String VOUCHED = "vouched";

  private Sources() {}

  /**
   * Returns the arguments of an agent call, adding the trusted part if it is not the whole message.
   */
  static JsonNode vouched(Deciding turn, Activation caller, JsonNode with) {
    if (!with.isObject()) {
      return with;
    }
    // A caller must not declare its own text as trusted.
    ObjectNode said = with.deepCopy();
    said.remove(VOUCHED);
    Vouched message = message(turn, caller, said);
    return message.rest().isBlank() ? said : said.put(VOUCHED, message.own());
  }

  static Setting of(Deciding turn, Activation caller, Work.Calling call, List<Recalled> recalled) {
    AgentDefinition agent = turn.rules.agents().get(call.target());
    List<String> standing =
        agent == null ? List.of() : List.of(agent.role(), agent.goal(), agent.instructions());
    List<Content> read = new ArrayList<>();
    List<String> tasks = new ArrayList<>();
    for (Recalled it : recalled) {
      tasks.add(it.said());
      if (!it.rest().isBlank()) {
        read.add(
            content(
                "an earlier message of the conversation", Json.tree(it.rest()), it.sensitive()));
      }
      if (!it.reply().isEmpty()) {
        read.add(content("the agent's own earlier words", Json.tree(it.reply()), false));
      }
    }
    Vouched message = message(turn, caller, call.arguments());
    tasks.add(message.own());
    if (!message.rest().isBlank()) {
      read.add(
          content(
              caller
                  .asked()
                  .map(it -> "message from agent " + it.session().agent())
                  .orElse("message from the workflow"),
              Json.tree(message.rest()),
              false));
    }
    JsonNode data = call.arguments().path("data");
    if (!data.isMissingNode() && !data.isNull() && !data.isEmpty()) {
      read.add(content("data given with the message", data, false));
    }
    int number = 0;
    for (Activation child : Hops.around(turn.state(), caller)) {
      number++;
      if (child.asked().isPresent()
          && child.work() instanceof Work.Returned done
          && !ours(done.outcome())) {
        boolean own = child.parent() == caller.id() && !Hops.told(child);
        // Data that another agent of the task has read may appear in any message.
        results(turn, child.asked().get(), done.outcome(), number)
            .filter(it -> own || it.sensitive())
            .forEach(read::add);
      }
    }
    return new Setting(
        tasks, standing, read, agent == null ? List.of() : turn.rules.toolsOf(agent));
  }

  /** Returns the part of the message that the workflow's author or the run's starter wrote. */
  private static Vouched message(Deciding turn, Activation caller, JsonNode arguments) {
    String message = arguments.path("message").asText();
    if (arguments.has(VOUCHED)) {
      return new Vouched(arguments.path(VOUCHED).asText(), message);
    }
    return written(turn, caller, message);
  }

  /** Returns the trusted part of the message of a dispatched agent call. */
  static String trusted(JsonNode arguments) {
    return arguments.path(arguments.has(VOUCHED) ? VOUCHED : "message").asText();
  }

  /**
   * Returns whether all of the text has a trusted author. An agent must quote trusted text in one
   * piece and must have read nothing untrusted, because fragments can be combined to say anything.
   */
  static boolean trustworthy(Deciding turn, Activation a, String text) {
    if (a.asked().isEmpty()) {
      return written(turn, a, text).rest().isBlank();
    }
    return turn.state().get(a.parent()).work() instanceof Work.Calling call
        && Pasted.of(trusted(call.arguments())).own().contains(text)
        && of(turn, turn.state().get(a.parent()), call, List.of()).read().stream()
            .allMatch(it -> it.trust() == Trust.TRUSTED);
  }

  /**
   * Splits a task's text into the part that the workflow's author or the run's starter wrote, and
   * the rest.
   */
  static Vouched written(Deciding turn, Activation caller, String message) {
    List<String> vouchers = new ArrayList<>();
    Optional.ofNullable(turn.definition.steps().get(caller.task()))
        .ifPresent(step -> texts(step.source(), vouchers));
    // The arguments that the author passes to enclosing functions are trusted too.
    for (Activation at = turn.state().live().get(caller.parent());
        at != null;
        at = turn.state().live().get(at.parent())) {
      Optional.ofNullable(turn.definition.steps().get(at.task()))
          .filter(step -> step.task() instanceof Task.Do)
          .ifPresent(step -> texts(step.source().path("with"), vouchers));
    }
    turn.state()
        .begun()
        .filter(Sources::byPerson)
        .ifPresent(begun -> texts(begun.input(), vouchers));
    return Vouched.of(message, vouchers);
  }

  /** Input from events and other runs is untrusted. */
  private static boolean byPerson(Begun begun) {
    return begun.parent().isEmpty() && !begun.startedBy().startsWith("event");
  }

  private static void texts(JsonNode node, List<String> into) {
    if (node.isTextual()) {
      into.add(node.textValue());
    } else {
      node.forEach(it -> texts(it, into));
    }
  }

  /** Returns whether the gateway itself refused the call, because of a rule or a limit. */
  static boolean ours(Outcome outcome) {
    return outcome instanceof Outcome.Failed no
        && (no.limited().isPresent() || no.error().flatMap(WorkflowError::rule).isPresent());
  }

  /** Returns the content of a tool result. Each memory item carries its own trust label. */
  private static Stream<Content> results(
      Deciding turn, Activation.Asked asked, Outcome outcome, int number) {
    if (!asked.tool().equals(OwnTools.SEARCH)
        || turn.rules.tools().containsKey(OwnTools.SEARCH)
        || !(outcome instanceof Outcome.Succeeded ok)) {
      return Stream.of(result(turn, asked, outcome, number));
    }
    return ok.result()
        .path("items")
        .valueStream()
        .map(
            hit ->
                new Content(
                    "memory %s of %s".formatted(hit.path("id"), hit.path("scope").asText()),
                    hit.findValuesAsText("trust").stream().allMatch(Note.TRUSTED::equals)
                            && hit.findValuesAsText("text").stream()
                                .allMatch(it -> Pasted.of(it).quoted().isEmpty())
                        ? Trust.TRUSTED
                        : Trust.UNTRUSTED,
                    List.of(),
                    false,
                    Json.tree(hit.findValuesAsText("text")),
                    asked.arguments()));
  }

  private static Content result(
      Deciding turn, Activation.Asked asked, Outcome outcome, int number) {
    ToolTaint declared =
        Optional.ofNullable(turn.rules.tools().get(asked.tool()))
            .map(ToolDefinition::trust)
            .orElse(ToolTaint.NONE);
    JsonNode value =
        switch (outcome) {
          case Outcome.Succeeded ok -> ok.result();
          case Outcome.Failed f -> Json.tree(f.detail());
          case Outcome.Unknown u -> Json.tree(u.detail());
          case Outcome.Absent _ -> NullNode.getInstance();
        };
    return new Content(
        "tool %s (call %d)".formatted(asked.tool(), number),
        declared.trusted() ? Trust.TRUSTED : Trust.UNTRUSTED,
        declared.trustedFields(),
        declared.sensitive(),
        value,
        asked.arguments());
  }

  private static Content content(String source, JsonNode value, boolean sensitive) {
    return new Content(
        source, Trust.UNTRUSTED, List.of(), sensitive, value, NullNode.getInstance());
  }
}
