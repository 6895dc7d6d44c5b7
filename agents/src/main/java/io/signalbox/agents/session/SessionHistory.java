package io.signalbox.agents.session;

import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ContextCompaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The earlier turns that a session shows its model, and what remains of older ones. All methods are
 * pure.
 */
record SessionHistory(List<RememberedTurn> turns, CompactedHistory earlier) {
  /** A smaller number of exchanges is kept exactly, because there is little to cache. */
  private static final int MIN_EXCHANGES_FOR_STEPS = 8;

  private static final int EXCERPT_SHARE = 6;

  /** Adds a turn. Old ones leave in steps, so that most prompts begin with the one before. */
  SessionHistory with(RememberedTurn turn, AgentDefinition agent) {
    AgentCapabilities.Window window = ContextWindow.of(agent);
    int kept = window.exchanges();
    int slack = window.summarise() || kept < MIN_EXCHANGES_FOR_STEPS ? 0 : kept / 2;
    SessionHistory extended =
        new SessionHistory(
            Stream.concat(turns.stream(), Stream.of(turn.withTrust(earlier.trusted()))).toList(),
            earlier);
    return extended.turns.size() > kept + slack
        ? extended.keeping(kept, ContextWindow.tokens(agent))
        : extended;
  }

  /** Applies a compaction. Turns that its call summarises stay until the summary arrives. */
  SessionHistory after(ContextCompaction compaction, int limit) {
    int firstKept = turns.size() - compaction.keptTurns();
    List<RememberedTurn> all = new ArrayList<>(turns);
    for (int i = Math.max(0, firstKept); i < Math.min(all.size(), compaction.trimmedTurns()); i++) {
      all.set(i, all.get(i).trim());
    }
    SessionHistory trimmed = new SessionHistory(List.copyOf(all), earlier);
    return compaction.summarisedTurns() > 0 || firstKept <= 0
        ? trimmed
        : trimmed.keeping(
            compaction.keptTurns(),
            compaction.modelLimit().map(ContextCompaction.ModelLimit::tokens).orElse(limit));
  }

  private SessionHistory keeping(int count, int limit) {
    int removed = turns.size() - count;
    return new SessionHistory(
        turns.subList(removed, turns.size()),
        earlier.withExcerpts(turns.subList(0, removed), limit / EXCERPT_SHARE));
  }

  /** Returns the turns that a summary call covers, which are half of them without a compaction. */
  List<RememberedTurn> summarised(Optional<ContextCompaction> compaction) {
    int count = compaction.map(ContextCompaction::summarisedTurns).orElse((turns.size() + 1) / 2);
    return turns.subList(0, Math.min(count, turns.size()));
  }

  SessionHistory withSummary(String text, Optional<ContextCompaction> compaction) {
    List<RememberedTurn> covered = summarised(compaction);
    return new SessionHistory(
        turns.subList(covered.size(), turns.size()),
        earlier.withSummary(text, covered, compaction.isPresent()));
  }

  boolean isEmpty() {
    return turns.isEmpty() && earlier.text().isEmpty();
  }

  boolean sensitive() {
    return earlier.sensitive().isPresent() || turns.stream().anyMatch(RememberedTurn::sensitive);
  }
}
