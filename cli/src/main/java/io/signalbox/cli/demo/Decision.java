package io.signalbox.cli.demo;

import io.signalbox.cli.Ink;
import io.signalbox.cli.Trouble;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;

/** The compliance officer's answer to the demo's approval request. */
enum Decision {
  APPROVE("approve", "success", "Reviewed and accepted for this release."),
  REJECT("reject", "failure", "Card data must not leave the company this way."),
  ASK("", "", "");

  private final String word;
  private final String status;
  private final String reason;

  Decision(String word, String status, String reason) {
    this.word = word;
    this.status = status;
    this.reason = reason;
  }

  String word() {
    return word;
  }

  /** Returns the commit status that this decision must produce. */
  String status() {
    return status;
  }

  String reason() {
    return reason;
  }

  /** Returns this decision, or prompts on the terminal if it is {@link #ASK}. */
  Decision taken(Stage stage) throws Trouble {
    if (this != ASK) {
      return this;
    }
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset()));
    while (true) {
      stage
          .out()
          .print("   " + Ink.BOLD.on("You are carol, the compliance officer. Approve? [y/n] "));
      stage.out().flush();
      try {
        String answer = in.readLine();
        if (answer == null) {
          throw Trouble.here(
              "Standard input ended before a decision was entered.", "Pass --approve or --reject.");
        }
        if (answer.strip().matches("(?i)y|yes|approve")) {
          return APPROVE;
        }
        if (answer.strip().matches("(?i)n|no|reject")) {
          return REJECT;
        }
      } catch (IOException e) {
        throw Trouble.here(
            "The answer cannot be read: " + e.getMessage(), "Pass --approve or --reject.");
      }
    }
  }
}
