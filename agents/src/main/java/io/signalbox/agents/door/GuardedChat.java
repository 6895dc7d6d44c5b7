package io.signalbox.agents.door;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.guard.watch.WatchedCalls;
import io.signalbox.agents.guard.watch.Withheld;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.guard.Guarded;
import io.signalbox.protocol.guard.Guardrail;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Stage;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies guardrails to a model call: the request is checked as {@code input} and the response as
 * {@code output}. Ids, images and signatures are not checked.
 */
record GuardedChat(Watch watch) {
  private static final String ARGUMENTS = "arguments";
  private static final Set<String> WORDS =
      Set.of(
          "content",
          "text",
          "input",
          "refusal",
          "reasoning",
          "reasoning_content",
          "thinking",
          ARGUMENTS);

  private record Spot(ObjectNode holder, String name) {
    /**
     * Parses tool arguments, which are JSON inside a string and must remain valid JSON after
     * masking.
     */
    JsonNode read() {
      return name.equals(ARGUMENTS) ? Chat.arguments(holder.path(name)) : holder.path(name);
    }

    void write(JsonNode value) {
      if (!value.equals(read())) {
        holder.set(
            name,
            name.equals(ARGUMENTS) && !value.isTextual()
                ? TextNode.valueOf(value.toString())
                : value);
      }
    }
  }

  RunCommand.Performed around(
      Perform order, ObjectNode request, Function<ObjectNode, Outcome> model) {
    if (order.guards().isEmpty()) {
      return new RunCommand.Performed(order.key(), order.attempt(), model.apply(request));
    }
    Guards guards = order.guards().get();
    ObjectNode asked = request.deepCopy();
    Map<Boolean, List<JsonNode>> own =
        (Chat.embeds(asked) ? Stream.<JsonNode>of(asked) : asked.path("messages").valueStream())
            .collect(
                Collectors.partitioningBy(
                    it -> Chat.instructs(it) || it.path("role").asText().equals("assistant")));
    Watch.Seen first = look(order, Stage.INPUT, milder(guards), own.getOrDefault(true, List.of()));
    Watch.Seen second = look(order, Stage.INPUT, guards, own.getOrDefault(false, List.of()));
    boolean firstIsGraver = !first.passed() && (second.passed() || blocks(first));
    Watch.Seen graver = firstIsGraver ? first : second;
    Optional<Guarded> found =
        WatchedCalls.both((firstIsGraver ? second : first).guarded(), graver.guarded());
    if (!graver.passed()) {
      return new RunCommand.Performed(
          order.key(), order.attempt(), Withheld.because(found, graver.why()), found);
    }
    Outcome outcome = model.apply(asked);
    if (outcome instanceof Outcome.Succeeded ok && !Chat.embeds(asked)) {
      List<JsonNode> choices = ok.result().path("choices").valueStream().toList();
      // An approval of the request does not cover the response, which the approver has not seen.
      Watch.Seen said =
          look(order, Stage.OUTPUT, new Guards(guards.where(), guards.rules(), false), choices);
      said.guarded().ifPresent(_ -> choices.forEach(it -> ((ObjectNode) it).remove("logprobs")));
      found = WatchedCalls.both(found, said.guarded());
      outcome = blocks(said) ? Withheld.because(said.guarded(), said.why()) : ok;
    }
    return new RunCommand.Performed(order.key(), order.attempt(), outcome, found);
  }

  private static boolean blocks(Watch.Seen seen) {
    return seen.guarded().filter(it -> it.verdict() == Guarded.Verdict.BLOCKED).isPresent();
  }

  /** Checks the text fields and masks their values in place where a guardrail requires it. */
  private Watch.Seen look(Perform order, Stage stage, Guards guards, List<JsonNode> holders) {
    List<Spot> spots = holders.stream().flatMap(GuardedChat::spots).toList();
    Watch.Seen seen =
        watch.look(
            order.run(),
            stage,
            guards,
            Json.MAPPER.createArrayNode().addAll(spots.stream().map(Spot::read).toList()));
    for (int i = 0; i < spots.size(); i++) {
      spots.get(i).write(seen.content().path(i));
    }
    return seen;
  }

  private static Stream<Spot> spots(JsonNode node) {
    return node instanceof ObjectNode holder
        ? holder
            .propertyStream()
            .flatMap(
                it ->
                    isWords(it.getKey(), it.getValue())
                        ? Stream.of(new Spot(holder, it.getKey()))
                        : spots(it.getValue()))
        : node.valueStream().flatMap(GuardedChat::spots);
  }

  private static boolean isWords(String name, JsonNode value) {
    return WORDS.contains(name)
        && (name.equals(ARGUMENTS)
            || value.isTextual()
            || value.valueStream().anyMatch(JsonNode::isTextual));
  }

  private Guards milder(Guards guards) {
    return new Guards(
        guards.where(),
        guards.rules().stream()
            .map(
                it ->
                    new Guardrail(
                        it.name(),
                        it.namespaces(),
                        it.agents(),
                        it.tools(),
                        it.checks().stream()
                            .filter(watch.detectors()::inspectsOwnMessages)
                            .toList(),
                        it.reveal(),
                        it.approvers(),
                        it.onError()))
            .toList(),
        guards.cleared());
  }
}
