package io.signalbox.cli;

/** ANSI text styles. They apply only on a terminal and only if {@code NO_COLOR} is not set. */
public enum AnsiStyle {
  BOLD("1"),
  DIM("2"),
  RED("31"),
  GREEN("32"),
  YELLOW("33"),
  BLUE("34"),
  CYAN("36"),
  PLAIN("0");

  private static final boolean ENABLED =
      Boolean.getBoolean("signalbox.terminal")
          && System.getenv().getOrDefault("NO_COLOR", "").isEmpty();

  private final String code;

  AnsiStyle(String code) {
    this.code = code;
  }

  public String apply(String text) {
    return ENABLED && !text.isEmpty() ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
  }

  /** Returns the color for the status of a run or an approval. */
  static AnsiStyle forStatus(String status) {
    return switch (status) {
      case "completed", "approved", "up" -> GREEN;
      case "faulted", "rejected", "down", "expired" -> RED;
      case "waiting", "suspended", "open" -> YELLOW;
      case "running", "pending" -> BLUE;
      default -> PLAIN;
    };
  }
}
