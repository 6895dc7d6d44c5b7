package io.signalbox.cli.demo;

import io.signalbox.cli.AnsiStyle;
import io.signalbox.cli.CliException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;

/** The compliance officer's answer to the demo's approval request. */
enum DemoDecision {
  APPROVE("approve", "success", "Reviewed and accepted for this release."),
  REJECT("reject", "failure", "Card data must not leave the company this way."),
  ASK("", "", "");

  final String apiValue;

  /** The commit status that this decision must produce. */
  final String commitStatus;

  final String reason;

  DemoDecision(String apiValue, String commitStatus, String reason) {
    this.apiValue = apiValue;
    this.commitStatus = commitStatus;
    this.reason = reason;
  }

  /** Returns this decision. {@link #ASK} prompts on the terminal, and approves without one. */
  DemoDecision resolve(DemoConsole console) throws CliException {
    if (this != ASK) {
      return this;
    }
    // The launcher sets this property if both standard input and standard output are a terminal.
    if (!Boolean.getBoolean("signalbox.asks")) {
      console.note(
          "Without a terminal to ask on, the demo approves. Pass --reject to see a rejection.");
      return APPROVE;
    }
    var in = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
    while (true) {
      var question = AnsiStyle.BOLD.apply("You are carol, the compliance officer. Approve? [y/n] ");
      console.out().prompt("   ", question);
      try {
        String answer = in.readLine();
        if (answer == null) {
          throw CliException.local(
              "Standard input ended before a decision was entered.", "Pass --approve or --reject.");
        }
        if (answer.strip().matches("(?i)y|yes|approve")) {
          return APPROVE;
        }
        if (answer.strip().matches("(?i)n|no|reject")) {
          return REJECT;
        }
      } catch (IOException e) {
        throw CliException.local(
            "The answer cannot be read: " + e.getMessage(), "Pass --approve or --reject.");
      }
    }
  }
}
