package io.signalbox.protocol.policy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The effects that a task needs. An owner writes a standing plan, and a model states a plan from
 * the user's words. {@link EffectPlanParser} reads both.
 */
public record EffectPlan(List<Effect> effects) {
  public EffectPlan {
    effects = List.copyOf(effects);
  }

  /**
   * One kind of call.
   *
   * @param times how often it may be made for one message
   * @param arguments the permitted values of each top-level argument that the plan decides
   */
  public record Effect(String tool, int times, Map<String, List<Value>> arguments) {
    public Effect {
      arguments = Collections.unmodifiableMap(new LinkedHashMap<>(arguments));
    }
  }

  /** A permitted value of an argument. */
  public sealed interface Value {
    /** Describes the value for an approver. */
    String describe();
  }

  /** A text, a number or a boolean that is known before anything is read. */
  public record Literal(JsonNode value) implements Value {
    @Override
    public String describe() {
      return value.toString();
    }
  }

  /**
   * A value that will be read.
   *
   * @param from the pattern of the tool that returns it, or {@link #MESSAGE}
   * @param field the name of the field that holds it
   * @param matching words that the record with the value contains
   */
  public record Source(String from, Optional<String> field, Optional<String> matching)
      implements Value {
    /** Stands for content that came with the message, such as pasted text or an event's data. */
    public static final String MESSAGE = "message";

    @Override
    public String describe() {
      return field.map(it -> "the field " + it).orElse("a value")
          + " from "
          + (from.equals(MESSAGE) ? "the message" : from)
          + matching.map(it -> " for \"" + it + "\"").orElse("");
    }
  }
}
