package io.signalbox.protocol.policy;

/**
 * One way in which a call differs from a plan.
 *
 * @param argument a JSON pointer into the arguments, or empty for the call itself
 * @param planned what the plan permits, in words
 * @param wanted what the agent wants instead, in words
 */
public record PlanDifference(String argument, String planned, String wanted) {
  private static final int MAX_LENGTH = 500;

  public PlanDifference {
    argument = shorten(argument);
    planned = shorten(planned);
    wanted = shorten(wanted);
  }

  private static String shorten(String text) {
    return text.codePointCount(0, text.length()) <= MAX_LENGTH
        ? text
        : text.substring(0, text.offsetByCodePoints(0, MAX_LENGTH - 1)) + "…";
  }
}
