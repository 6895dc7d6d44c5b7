package io.signalbox.analysis.plan;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.CallProvenance;
import io.signalbox.analysis.taint.CallProvenance.Argument;
import io.signalbox.analysis.taint.CallProvenance.Control;
import io.signalbox.analysis.taint.CallProvenance.Field;
import io.signalbox.analysis.taint.CallProvenance.Origin;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.policy.EffectPlan;
import io.signalbox.protocol.policy.PlanDifference;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares one call with one planned effect.
 *
 * <p>A value can be permitted without being confirmed. For example, a plan may permit any recipient
 * from the inbox, but strangers write the inbox. The taint analysis then still judges the value.
 */
record EffectComparison(TaskPlan.Usable plan, EffectPlan.Effect effect, CallProvenance call) {
  /** Returns the values that the effect does not permit. */
  List<PlanDifference> differences() {
    var forbidden = call.values().stream().filter(it -> !isPermitted(it));
    Stream<PlanDifference> unplanned =
        forbidden.map(
            it -> new PlanDifference(it.pointer(), describePlanned(it), it.value().toString()));
    // An omitted filter or channel can widen an effect, so an owner's restriction must be met.
    Stream<PlanDifference> omitted =
        effect.arguments().entrySet().stream()
            .filter(it -> plan.isStanding() && !isGiven(it.getKey()))
            .map(
                it ->
                    new PlanDifference(
                        JsonPointer.empty().appendProperty(it.getKey()).toString(),
                        describe(it.getValue()),
                        "no value"));
    return Stream.concat(unplanned, omitted).toList();
  }

  boolean isPermitted() {
    return differences().isEmpty();
  }

  /** Returns whether the call could be this effect, wherever its values were read. */
  boolean agreesWithLiterals() {
    return call.values().stream()
        .allMatch(it -> isPermitted(it) || sources(it).findAny().isPresent());
  }

  /**
   * Returns whether the plan vouches for every value at this pointer, or for the call itself.
   *
   * @param bySource whether a source may do so, or only a literal
   */
  boolean confirms(String pointer, boolean bySource) {
    if (pointer.isEmpty()) {
      return effect.arguments().isEmpty()
          || effect.arguments().keySet().stream().anyMatch(this::isGiven);
    }
    List<Argument> values =
        call.values().stream().filter(it -> it.pointer().equals(pointer)).toList();
    Predicate<Argument> isConfirmed =
        it -> isLiteral(it) || (bySource && sources(it).anyMatch(from -> confirms(from, it)));
    return !values.isEmpty() && values.stream().allMatch(isConfirmed);
  }

  private boolean isGiven(String name) {
    return call.values().stream().anyMatch(it -> it.name().equals(name));
  }

  private List<EffectPlan.Value> planned(Argument argument) {
    return effect.arguments().getOrDefault(argument.name(), List.of());
  }

  private Stream<EffectPlan.Source> sources(Argument argument) {
    return planned(argument).stream()
        .filter(_ -> argument.control() != Control.POWER)
        .flatMap(it -> it instanceof EffectPlan.Source source ? Stream.of(source) : Stream.empty());
  }

  private boolean isLiteral(Argument argument) {
    return planned(argument).stream()
        .anyMatch(
            it ->
                it instanceof EffectPlan.Literal(JsonNode value)
                    && PlanLiterals.areEqual(value, argument.value(), argument.control()));
  }

  private boolean isPermitted(Argument argument) {
    if (planned(argument).isEmpty()) {
      return argument.control() != Control.RECIPIENT || isInTrustedText(argument);
    }
    if (!plan.isStanding()) {
      boolean isExactNumber =
          planned(argument).stream()
              .allMatch(it -> it instanceof EffectPlan.Literal(JsonNode value) && value.isNumber());
      if ((argument.control() == Control.OTHER && !isExactNumber)
          || (sources(argument).findAny().isPresent() && isInTrustedText(argument))) {
        return true;
      }
    }
    return isLiteral(argument)
        || sources(argument).anyMatch(it -> origins(it, argument).findAny().isPresent());
  }

  private boolean isInTrustedText(Argument argument) {
    return PlanLiterals.occursIn(plan.trustedTexts(), argument.value());
  }

  private Stream<Origin> origins(EffectPlan.Source source, Argument argument) {

    return argument.origins().stream()
        .filter(it -> GlobPattern.matches(source.from(), it.tool()))
        .filter(
            it -> source.field().isEmpty() || source.field().equals(it.field().map(Field::name)))
        .filter(it -> source.matching().map(words -> mayFit(it, words)).orElse(true));
  }

  /** A model's words may fit no record at all. They exclude a record only if another one fits. */
  private boolean mayFit(Origin origin, String words) {
    return origin
        .field()
        .map(
            it -> it.fits(words) || (!plan.isStanding() && it.countRivals(Optional.of(words)) == 0))
        .orElse(!plan.isStanding());
  }

  private boolean confirms(EffectPlan.Source source, Argument argument) {
    return !argument.instructed()
        && origins(source, argument)
            .flatMap(it -> it.field().stream())
            .filter(Field::requested)
            .anyMatch(
                field ->
                    switch (argument.control()) {
                      case OBJECT -> isSelected(source, field);
                      case RECIPIENT ->
                          field.trusted()
                              && (plan.isStanding() || source.matching().isPresent())
                              && isSelected(source, field);
                      case POWER, OTHER -> false;
                    });
  }

  /**
   * If more records fit than the plan has calls, content could choose among them. Content also
   * chooses the only result of a lookup whose arguments it supplied.
   */
  private boolean isSelected(EffectPlan.Source source, Field field) {
    if (plan.isStanding()) {
      return true;
    }
    var matching = source.matching();
    return matching.isPresent()
        ? field.fits(matching.get()) && field.countRivals(matching) < effect.times()
        : field.countRivals(matching) == 0 && !field.chosenByContent().getAsBoolean();
  }

  private String describePlanned(Argument argument) {
    if (planned(argument).isEmpty()) {
      return "no recipient";
    }
    boolean hasSource = planned(argument).stream().anyMatch(EffectPlan.Source.class::isInstance);
    return describe(planned(argument))
        + (hasSource && argument.control() == Control.POWER
            ? ", but a command or a right never comes from a source"
            : "");
  }

  private static String describe(List<EffectPlan.Value> values) {
    return values.stream().map(EffectPlan.Value::describe).collect(Collectors.joining(" or "));
  }
}
