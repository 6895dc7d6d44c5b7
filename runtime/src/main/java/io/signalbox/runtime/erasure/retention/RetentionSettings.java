package io.signalbox.runtime.erasure.retention;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigUtil;
import io.signalbox.protocol.agent.MessageOrigin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The retention settings for ended runs. Each key is described in reference.conf.
 *
 * @param batch the number of runs found, and of journal rows deleted, at a time
 * @param rules the first matching rule applies; a run that matches none is kept
 * @param archiveAfter when the journal of an ended run is archived; never if absent
 * @param idleSessions how long an unused named session is kept; forever if absent
 * @param idleConversations how long an unused conversation is kept; forever if absent
 * @param actionIdentities how long an action's identity outlives its run; forever if absent
 * @param largeDatabase the size in bytes from which growth without a retention time is unsafe
 */
public record RetentionSettings(
    Duration checkEvery,
    int batch,
    List<Rule> rules,
    Optional<Duration> archiveAfter,
    Optional<Duration> idleSessions,
    Optional<Duration> idleConversations,
    Optional<Duration> actionIdentities,
    long largeDatabase) {
  static final List<String> STATUSES = List.of("completed", "faulted", "cancelled");

  /**
   * Deletes runs with this status after the given time, or keeps them forever if there is none. A
   * rule without a namespace applies to namespaces that have no rule of their own.
   */
  public record Rule(Optional<String> namespace, String status, Optional<Duration> keep) {
    /** Creates a rule that deletes runs after the given time. */
    public Rule(Optional<String> namespace, String status, Duration keep) {
      this(namespace, status, Optional.of(keep));
    }
  }

  public RetentionSettings {
    rules = List.copyOf(rules);
    checkArgument(
        checkEvery.compareTo(Duration.ofSeconds(1)) >= 0 && batch >= 1,
        "signalbox.runtime.retention: check-every must be at least 1 s and batch at least 1");
    // After an hour, no writer remains that is unaware of how the run ended.
    checkArgument(
        archiveAfter.filter(it -> it.compareTo(Duration.ofHours(1)) < 0).isEmpty(),
        "signalbox.runtime.retention: archive-after must be at least 1 h, or never");
  }

  /** Reads {@code signalbox.runtime.retention}. */
  public static RetentionSettings from(Config retention) {
    List<Rule> rules = new ArrayList<>();
    Config namespaces = retention.getConfig("namespaces");
    for (String namespace : namespaces.root().keySet()) {
      readRules(
          Optional.of(namespace), namespaces.getConfig(ConfigUtil.quoteString(namespace)), rules);
    }
    readRules(Optional.empty(), retention.getConfig("keep"), rules);
    return new RetentionSettings(
        retention.getDuration("check-every"),
        retention.getInt("batch"),
        rules,
        Optional.of(retention)
            .filter(it -> !it.getString("archive-after").equals("never"))
            .map(it -> it.getDuration("archive-after")),
        period(retention, "idle-sessions"),
        period(retention, "idle-conversations"),
        period(retention, "action-identities"),
        retention.getBytes("large-database"));
  }

  private static Optional<Duration> period(Config retention, String key) {
    return retention.getString(key).equals("forever")
        ? Optional.empty()
        : Optional.of(retention.getDuration(key));
  }

  private static void readRules(Optional<String> namespace, Config keep, List<Rule> rules) {
    for (String status : keep.root().keySet()) {
      checkArgument(
          STATUSES.contains(status),
          "signalbox.runtime.retention: there is no status %s; use one of %s",
          status,
          STATUSES);
      if (!keep.getString(status).equals("forever")) {
        rules.add(new Rule(namespace, status, keep.getDuration(status)));
      } else if (namespace.isPresent()) {
        // The rule exempts the namespace from the general rule for this status.
        rules.add(new Rule(namespace, status, Optional.empty()));
      }
    }
  }

  /**
   * Applies a time to the runs, sessions and conversations that these settings keep forever. A
   * namespace keeps its own rules, so it stays exempt if they say so.
   */
  RetentionSettings withFallback(Optional<Duration> keep) {
    if (keep.isEmpty()) {
      return this;
    }
    List<Rule> all = new ArrayList<>(rules);
    STATUSES.stream()
        .filter(status -> keepRuns(status).isEmpty())
        .forEach(status -> all.add(new Rule(Optional.empty(), status, keep)));
    return new RetentionSettings(
        checkEvery,
        batch,
        all,
        archiveAfter,
        idleSessions.or(() -> keep),
        idleConversations.or(() -> keep),
        actionIdentities,
        largeDatabase);
  }

  /** Returns the namespaces that have their own rule for this status. */
  List<String> namespacesWithRule(String status) {
    var ofStatus = rules.stream().filter(rule -> rule.status().equals(status));
    return ofStatus.flatMap(rule -> rule.namespace().stream()).toList();
  }

  /**
   * Returns how long the settings keep a model call, which counts as a run of the gateway's own
   * namespace.
   */
  Optional<Duration> keepModelCalls(String status) {
    return rules.stream()
        .filter(rule -> rule.status().equals(status))
        .filter(rule -> rule.namespace().map(MessageOrigin.SYSTEM_NAMESPACE::equals).orElse(true))
        .findFirst()
        .flatMap(Rule::keep);
  }

  /** Returns how long completed runs are kept in a namespace without a rule of its own. */
  Optional<Duration> keepCompleted() {
    return keepRuns("completed");
  }

  /** Returns how long runs with this status are kept in a namespace without a rule of its own. */
  Optional<Duration> keepRuns(String status) {
    return rules.stream()
        .filter(rule -> rule.namespace().isEmpty() && rule.status().equals(status))
        .findFirst()
        .flatMap(Rule::keep);
  }
}
