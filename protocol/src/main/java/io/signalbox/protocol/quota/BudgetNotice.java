package io.signalbox.protocol.quota;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Instant;
import java.util.Optional;

/**
 * A fact about a budget that its administrators are told once per period.
 *
 * @param value the scope value that reached the threshold, if values are counted separately
 * @param model the model that has no price
 * @param since the start of the period, if the budget has one
 * @param message the notice as a text for people
 */
public record BudgetNotice(
    String budget,
    Kind kind,
    Optional<String> value,
    Optional<String> model,
    Optional<Instant> since,
    String message) {
  /** The reason for a notice. */
  public enum Kind {
    /** The usage reached the budget's warning threshold. */
    @JsonProperty("threshold")
    THRESHOLD,
    /** A model without a price was called, so the budget counts too little money. */
    @JsonProperty("unpriced")
    UNPRICED
  }

  /** Returns the words with which a sentence about the budget of this name begins. */
  public static String subject(String budget) {
    return TeamBudgets.describe(budget)
        .map(it -> it.replaceFirst("^the", "The"))
        .orElse("Budget " + budget);
  }

  /** Returns a one-line summary, for example for the subject of an email. */
  public String headline() {
    return switch (kind) {
      case THRESHOLD -> subject(budget) + " has reached its warning threshold";
      case UNPRICED -> subject(budget) + " cannot count the cost of a model";
    };
  }
}
