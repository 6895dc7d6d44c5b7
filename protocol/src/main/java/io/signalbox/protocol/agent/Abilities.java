package io.signalbox.protocol.agent;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.util.List;
import java.util.Optional;

/**
 * What an agent does besides answering with its tools; in JSON fields of its definition, all
 * optional.
 *
 * @param fallbacks models that are asked in this order where the one before fails
 * @param handoffs agents that it may leave a message to
 * @param messages agents that it may ask and tell, as patterns
 * @param topics what it is told of when another publishes, as patterns
 * @param memory scopes that it may search and add to
 * @param record the scope in which its messages and replies are kept
 * @param knowledge collections of documents that it may search
 * @param guardrails that hold for it whomever they name
 * @param whenBusy {@code queue}, {@code interrupt} or {@code reject}
 * @param planning whether it writes a plan before it works
 * @param stream whether its model is asked for words as they come
 * @param stopLoops whether calls that teach it nothing new are refused outside of crews as well
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record Abilities(
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> fallbacks,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> handoffs,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> messages,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> topics,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> memory,
    Optional<String> record,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> knowledge,
    @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> guardrails,
    Optional<Window> window,
    Optional<String> whenBusy,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean planning,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean stream,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean stopLoops) {
  public static final List<String> WHEN_BUSY = List.of("queue", "interrupt", "reject");
  public static final Abilities NONE =
      new Abilities(
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          List.of(),
          Optional.empty(),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          false,
          false,
          false);

  public Abilities {
    fallbacks = List.copyOf(fallbacks);
    handoffs = List.copyOf(handoffs);
    messages = List.copyOf(messages);
    topics = List.copyOf(topics);
    memory = List.copyOf(memory);
    knowledge = List.copyOf(knowledge);
    guardrails = List.copyOf(guardrails);
  }

  /**
   * What the model is shown of a session.
   *
   * @param exchanges how many in full
   * @param summarise whether the model sums older ones up; else their beginnings are kept
   * @param pin whether it may pin facts, which always stay
   */
  public record Window(int exchanges, boolean summarise, boolean pin) {
    public static final Window USUAL = new Window(20, false, false);
  }
}
