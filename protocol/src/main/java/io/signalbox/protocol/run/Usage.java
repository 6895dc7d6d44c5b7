package io.signalbox.protocol.run;

/**
 * The consumption of a call or a run: calls made, input and output tokens, and cost in millionths
 * of a dollar.
 */
public record Usage(long calls, long inputTokens, long outputTokens, long costMicros) {
  public static final Usage NONE = new Usage(0, 0, 0, 0);

  public Usage plus(Usage other) {
    return new Usage(
        calls + other.calls,
        inputTokens + other.inputTokens,
        outputTokens + other.outputTokens,
        costMicros + other.costMicros);
  }
}
