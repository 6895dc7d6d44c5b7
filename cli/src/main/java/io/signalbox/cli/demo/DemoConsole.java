package io.signalbox.cli.demo;

import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliHistoryEvent;
import io.signalbox.cli.HistoryEventFormatter;
import io.signalbox.cli.TerminalWriter;

/**
 * Prints the demo's output. Methods are synchronized so that lines from different threads do not
 * interleave.
 */
final class DemoConsole {
  private final TerminalWriter out;
  private final boolean showsJournal;
  private int headingNumber;

  DemoConsole(TerminalWriter out, boolean showsJournal) {
    this.out = out;
    this.showsJournal = showsJournal;
  }

  synchronized void heading(String title) {
    headingNumber++;
    out.println();
    out.println(AnsiStyle.BOLD.apply(headingNumber + ". " + title));
  }

  synchronized void note(String text) {
    out.println("   " + text);
  }

  synchronized void success(String text) {
    out.println("   ", AnsiStyle.GREEN.apply("✔"), " ", text);
  }

  synchronized void failure(String text) {
    out.println("   ", AnsiStyle.RED.apply("✘ " + text));
  }

  synchronized void crash(String text) {
    out.println("   ", AnsiStyle.RED.apply("✖ " + text));
  }

  synchronized void event(CliHistoryEvent event) {
    if (showsJournal && HistoryEventFormatter.isVisible(event)) {
      out.println("   ", HistoryEventFormatter.format(event));
    }
  }

  TerminalWriter out() {
    return out;
  }
}
