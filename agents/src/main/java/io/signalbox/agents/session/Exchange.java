package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.agent.SessionFact.MessageReceived;
import io.signalbox.protocol.agent.SessionFact.ModelReplied;
import io.signalbox.protocol.agent.SessionFact.ToolSettled;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OwnTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One message that is being answered: the request, and the responses of the model and tools so far.
 *
 * @param asked the number of model calls started
 * @param steps the exchange's events in order, except ordinary {@code ModelAsked} events
 */
record Exchange(MessageReceived received, int asked, List<SessionFact> steps) {
  Exchange {
    steps = List.copyOf(steps);
  }

  static Exchange of(MessageReceived received) {
    return new Exchange(received, 0, List.of());
  }

  String key() {
    return received.key();
  }

  /** Returns the exchange with its message text filled in from the loaded blob. */
  Exchange spelt() {
    return new Exchange(received.spelt(), asked, steps);
  }

  Exchange asking(int call) {
    return new Exchange(received, call, steps);
  }

  Exchange with(SessionFact step) {
    List<SessionFact> longer = new ArrayList<>(steps);
    longer.add(step);
    return new Exchange(received, asked, longer);
  }

  boolean awaitsModel() {
    return asked > answers().count();
  }

  Brief brief() {
    return received.brief().orElse(Brief.NONE);
  }

  /** Returns whether the sender does not wait for an answer. */
  boolean told() {
    return brief().hop().filter(it -> it.kind().equals("tell")).isPresent();
  }

  Optional<String> sender() {
    return brief().hop().map(it -> it.from().session().agent());
  }

  /** Returns whether this is a turn in a conversation, which stores it instead of the session. */
  boolean aloud() {
    return brief().floor().isPresent() && brief().hop().isEmpty();
  }

  /** Returns the latest step if it has this type. */
  <T extends SessionFact> Optional<T> at(Class<T> kind) {
    return steps.isEmpty()
        ? Optional.empty()
        : Optional.of(steps.getLast()).filter(kind::isInstance).map(kind::cast);
  }

  boolean undelivered() {
    return at(SessionFact.Undelivered.class).isPresent();
  }

  /** Returns whether an operator has resumed the exchange and it has not yet continued. */
  boolean stepped() {
    return at(SessionFact.Steered.class).isPresent() && !awaitsModel();
  }

  boolean working() {
    return asked > 0 && !undelivered() && !stepped();
  }

  /** Returns the purpose of a model call that was not made for the reply. */
  Optional<String> purpose(int call) {
    return steps.stream()
        .flatMap(
            it ->
                it instanceof SessionFact.ModelAsked ask && ask.call() == call
                    ? ask.purpose().stream()
                    : Stream.empty())
        .findFirst();
  }

  /**
   * Returns the replies that count against the limits, which are those since an operator last
   * resumed the exchange.
   */
  List<ModelReplied> lately() {
    return steps.reversed().stream()
        .takeWhile(it -> !(it instanceof SessionFact.Steered))
        .filter(ModelReplied.class::isInstance)
        .map(ModelReplied.class::cast)
        .toList()
        .reversed();
  }

  /** Returns the first of the agent's models that has not failed. */
  Optional<String> model() {
    return Stream.concat(
            Stream.of(received.agent().model()), received.agent().abilities().fallbacks().stream())
        .skip(
            lately().stream()
                .filter(
                    it -> it.answer() instanceof ModelAnswer.Failed && purpose(it.call()).isEmpty())
                .count())
        .findFirst();
  }

  /** A tool call and its outcome. */
  record Settled(ModelAnswer.Call call, Outcome outcome) {}

  List<Settled> settled() {
    List<ModelAnswer.Call> all = calls();
    return steps.stream()
        .flatMap(
            step ->
                step instanceof ToolSettled it
                    ? all.stream()
                        .filter(call -> call.id().equals(it.callId()))
                        .map(call -> new Settled(call, it.outcome()))
                    : Stream.empty())
        .toList();
  }

  /** Returns the gateway's own tool of this name, if it was offered to the model. */
  Optional<ToolDefinition> offered(String tool) {
    return received.tools().stream()
        .filter(it -> it.name().equals(tool) && OwnTools.is(it))
        .findFirst();
  }

  /** Returns the tool results as text. */
  String findings() {
    return settled().stream()
        .filter(it -> !it.call().tool().equals(OwnTools.HANDOFF))
        .map(
            it ->
                it.call().tool()
                    + " "
                    + it.call().arguments()
                    + ": "
                    + (it.call().tool().equals(OwnTools.ASK)
                            && it.outcome() instanceof Outcome.Succeeded ok
                        ? ok.result().path("message")
                        : Words.of(it.outcome())))
        .collect(Collectors.joining("\n"));
  }

  long repeated() {
    return steps.stream()
        .filter(it -> it instanceof SessionFact.ModelAsked ask && ask.again())
        .count();
  }

  Stream<ModelReplied> answers() {
    return steps.stream().filter(ModelReplied.class::isInstance).map(ModelReplied.class::cast);
  }

  /** Returns every tool call that the model requested, in order. */
  List<ModelAnswer.Call> calls() {
    return answers()
        .map(ModelReplied::answer)
        .filter(ModelAnswer.ToolCalls.class::isInstance)
        .flatMap(answer -> ((ModelAnswer.ToolCalls) answer).calls().stream())
        .toList();
  }

  /** Returns the tool calls that have no outcome yet. */
  List<ModelAnswer.Call> pending() {
    List<String> settled =
        steps.stream()
            .filter(ToolSettled.class::isInstance)
            .map(step -> ((ToolSettled) step).callId())
            .toList();
    return calls().stream().filter(call -> !settled.contains(call.id())).toList();
  }

  /**
   * Counts the text replies that were sent back to the model for repair. It is called only before
   * the final reply.
   */
  long texts() {
    return lately().stream()
        .filter(
            reply -> reply.answer() instanceof ModelAnswer.Text && purpose(reply.call()).isEmpty())
        .count();
  }

  Usage usage() {
    return steps.stream().map(SessionFact::drawn).reduce(Usage.NONE, Usage::plus);
  }

  /**
   * Returns the pending calls that may start now. Messages that may reach the same agent are sent
   * one at a time.
   */
  List<ModelAnswer.Call> due() {
    List<ModelAnswer.Call> all = pending();
    return all.stream()
        .filter(
            call -> all.stream().takeWhile(it -> !it.equals(call)).noneMatch(it -> meet(it, call)))
        .toList();
  }

  static boolean sends(ModelAnswer.Call call) {
    return OwnTools.isMessage(call.tool());
  }

  private static boolean meet(ModelAnswer.Call one, ModelAnswer.Call other) {
    JsonNode a = one.arguments().path("to");
    JsonNode b = other.arguments().path("to");
    return sends(one) && sends(other) && (a.equals(b) || a.isMissingNode() || b.isMissingNode());
  }
}
