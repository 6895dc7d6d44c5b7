package io.signalbox.evaluation.store;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.signalbox.protocol.LowerCaseEnum;
import io.signalbox.runtime.catalog.publication.CandidateDefinition;
import io.signalbox.runtime.catalog.publication.DefinitionMembers;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * One execution of a suite, or one comparison of a model with a thread.
 *
 * @param suite absent for a model comparison
 * @param suiteRevision the revision of the suite at the start
 */
public record Evaluation(
    String id,
    Optional<String> suite,
    String suiteRevision,
    Settings settings,
    Status status,
    Optional<String> detail,
    String startedBy,
    Instant startedAt,
    Optional<Instant> endedAt) {

  /** The phase of an evaluation. */
  public enum Status implements LowerCaseEnum {
    RUNNING,
    COMPLETED,
    CANCELLED,
    /** Nothing has worked on it for a while. It can be resumed. */
    INTERRUPTED
  }

  /** The kinds of subject. */
  public enum Kind implements LowerCaseEnum {
    EXTERNAL,
    RECORDING,
    AGENT,
    CREW,
    /** The recorded requests of a thread, which are sent to another model. */
    THREAD
  }

  /**
   * The subject of an evaluation.
   *
   * @param version {@code draft} or {@code live}, for an agent or a crew
   * @param digest the {@link CandidateDefinition#digestOf digest} of its definition
   * @param model the model that an agent's definition names
   * @param member the member, as {@code KIND/NAME}, whose draft ran in place of its live version
   * @param membersDigest the {@link DefinitionMembers#digest digest} of the members that ran
   */
  public record Subject(
      Kind kind,
      Optional<String> name,
      Optional<String> version,
      Optional<String> digest,
      Optional<String> model,
      Optional<String> member,
      Optional<String> membersDigest) {
    /** Returns a subject that has no definition. */
    public static Subject of(Kind kind, Optional<String> name) {
      Optional<String> none = Optional.empty();
      return new Subject(kind, name, none, none, none, none, none);
    }
  }

  /**
   * The options of an evaluation.
   *
   * @param model {@code live}, {@code recorded} or the name of a model
   * @param hasAllCases whether no case of the suite was left out
   */
  public record Settings(
      Subject subject,
      String model,
      boolean liveReads,
      boolean hasAllCases,
      int repeats,
      int parallelism,
      double minPassRate,
      Limits limits) {}

  /**
   * The most that an evaluation may cost, and the longest that one of its trials may take.
   *
   * @param budgetPerTrial whether each trial has the whole budget; earlier versions did not store
   *     it
   */
  public record Limits(
      Optional<Long> budgetMicros, Optional<Boolean> budgetPerTrial, Duration trialTimeout) {
    @JsonIgnore
    public boolean isPerTrial() {
      return budgetPerTrial.orElse(false);
    }
  }
}
