package io.signalbox.replay;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import io.signalbox.protocol.recording.RecordedStep;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.run.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Recognizes the arguments for which an agent makes up a new value in every run: idempotency keys,
 * trace ids and readings of its clock. An id that can name an object is never one of them, and
 * neither is a trace id or a time that the agent was given. Thread-safe and pure.
 *
 * @param given for each id and time of the recording, whether the agent got it before it first used
 *     it
 */
record GeneratedValues(Supplier<Map<String, Boolean>> given) {
  /** Knows of no value that the agent was given. */
  static final GeneratedValues WITHOUT_RECORDING = new GeneratedValues(Map::of);

  private static final Pattern KEY_FIELD =
      Pattern.compile("(?i)(x.)?(idempotency.?(key|token|id)|nonce)");
  private static final Pattern TRACE_FIELD =
      Pattern.compile("(?i)(x.)?(trace|correlation|span).?id");

  /** The name "ts" is left out, because chat services name a message by it. */
  private static final Pattern TIME_FIELD =
      Pattern.compile("(?i)timestamp|now|(creat|updat|request|generat|logg|record)ed.?at|sent.?at");

  private static final Pattern RANDOM_ID =
      Pattern.compile("\\p{XDigit}{8}(?:-?\\p{XDigit}{4}){3}-?\\p{XDigit}{12}");
  private static final Pattern TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\d[T ]\\d\\d:\\d\\d:\\d\\d|(?<!\\d)[12]\\d{9}");
  private static final Pattern ID_OR_TIME = Pattern.compile(RANDOM_ID + "|" + TIME);

  private static final Pattern ID_OR_CLOCK =
      Pattern.compile(RANDOM_ID + "|\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(?:\\.\\d+)?");

  /** People choose such times. A clock rarely shows one in both runs. */
  private static final Pattern FULL_MINUTE = Pattern.compile(".{16}:00(\\.0+)?(Z|[+-].*)?");

  private static final Pattern WHOLE_EPOCH_SECOND = Pattern.compile("\\d{10}(000)?");

  static GeneratedValues of(Recording recording) {
    return new GeneratedValues(Suppliers.memoize(() -> origins(recording)));
  }

  private static Map<String, Boolean> origins(Recording recording) {
    Map<String, Boolean> origins = new HashMap<>();
    note(recording.input(), true, origins);
    for (RecordedStep step : recording.steps()) {
      switch (step) {
        case RecordedStep.ModelStep it -> {
          it.request().fields().ifPresent(fields -> note(fields, true, origins));
          it.request().messages().forEach(message -> note(message, true, origins));
        }
        case RecordedStep.ToolStep it -> {
          note(it.arguments(), false, origins);
          if (it.outcome().orElse(null) instanceof Outcome.Succeeded ok) {
            note(ok.result(), true, origins);
          }
        }
      }
    }
    return origins;
  }

  private static void note(JsonNode content, boolean isGiven, Map<String, Boolean> origins) {
    var matches = ID_OR_TIME.matcher(content.toString()).results();
    matches.forEach(it -> origins.putIfAbsent(it.group(), isGiven));
  }

  /** Returns whether a service drops a second call with the same value of this argument. */
  static boolean isIdempotencyKey(String field) {
    return KEY_FIELD.matcher(field).matches();
  }

  /** Returns whether an argument with this name labels the call itself, and not its object. */
  static boolean isKey(String field) {
    return isIdempotencyKey(field) || TRACE_FIELD.matcher(field).matches();
  }

  /** Returns whether an argument with this name can hold a generated value. */
  static boolean canHold(String field) {
    return isKey(field) || TIME_FIELD.matcher(field).matches();
  }

  /** Returns whether both runs have generated their values of this argument. */
  boolean areGenerated(String field, String one, String other) {
    if (isKey(field)) {
      return isIdempotencyKey(field) || !given.get().getOrDefault(one, false);
    }
    return TIME_FIELD.matcher(field).matches()
        && isNewTime(one)
        && isNewTime(other)
        && !(isFullMinute(one) && isFullMinute(other));
  }

  /**
   * Returns whether both runs may have generated their values. Under any name, that holds for
   * values which differ only in a UUID or a time that the recording does not explain.
   */
  boolean mayBeGenerated(String field, String one, String other) {
    UnaryOperator<String> mask = it -> ID_OR_CLOCK.matcher(it).replaceAll("*");
    return areGenerated(field, one, other)
        || (mask.apply(one).equals(mask.apply(other))
            && !(isFullMinute(one) && isFullMinute(other))
            && ID_OR_TIME
                .matcher(one + " " + other)
                .results()
                .map(MatchResult::group)
                .filter(it -> !one.contains(it) || !other.contains(it))
                .noneMatch(it -> given.get().getOrDefault(it, false)));
  }

  private static boolean isFullMinute(String time) {
    return FULL_MINUTE.matcher(time).matches()
        || (WHOLE_EPOCH_SECOND.matcher(time).matches()
            && Long.parseLong(time.substring(0, 10)) % 60 == 0);
  }

  private boolean isNewTime(String value) {
    var time = TIME.matcher(value).results().findFirst();
    return time.filter(it -> !given.get().getOrDefault(it.group(), false)).isPresent();
  }
}
