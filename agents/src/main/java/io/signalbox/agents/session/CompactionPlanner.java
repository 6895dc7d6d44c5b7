package io.signalbox.agents.session;

import io.signalbox.agents.model.provider.ContextOverflow;
import io.signalbox.protocol.agent.AgentCapabilities;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ContextCompaction;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Decides how a prompt shrinks. Nothing changes until the prompt exceeds its limit. Old tool
 * results are then trimmed, and if that is not enough, old turns are removed, until about half of
 * the budget is free. The prompts between two such steps only grow at their ends. This class is
 * pure.
 */
record CompactionPlanner(SessionState state, AgentExchange exchange) {
  private static final int MAX_SUMMARIES = 8;
  private static final int MAX_OVERFLOWS_IN_A_ROW = 3;
  private static final int MIN_VALUE_TOKENS = 200;
  private static final int RULES_TOKENS = 150;

  /** Turns may take at least the limit divided by this. */
  private static final int MIN_SHARE = 4;

  /** Returns the compaction that must precede the next model call, if there is one. */
  Optional<ContextCompaction> beforeCall() {
    int limit = ContextWindow.limit(state, exchange);
    Optional<ContextCompaction> unfinished =
        exchange.compaction(exchange.asked()).filter(it -> it.summarisedTurns() > 0);
    if (unfinished.isPresent()) {
      return afterSummary(unfinished.get(), limit);
    }
    // The history is not given up for a message that the model will refuse anyway.
    if (messageTokens() > ContextWindow.modelLimit(state, exchange).orElse(Integer.MAX_VALUE)) {
      return Optional.empty();
    }
    int size = variableTokens();
    if (size <= limit / MIN_SHARE) {
      return Optional.empty(); // The instructions and tools need not be counted.
    }
    int budget = turnBudget(limit, ContextWindow.contextTokens(state, exchange));
    return size <= budget || (hasFailedSummary() && size <= budget + budget / 5)
        ? Optional.empty()
        : shrink(budget, limit, Optional.empty(), Optional.empty());
  }

  /** Returns the compaction after which a refused call is worth another try, if there is one. */
  Optional<ContextCompaction> afterOverflow(ModelAnswer.Failed overflow) {
    IntFunction<Optional<String>> models = exchange.models();
    long inARow =
        exchange.repliesSinceResume().reversed().stream()
            .filter(it -> exchange.purpose(it.call()).isEmpty())
            .takeWhile(it -> it.answer() instanceof ModelAnswer.Failed last && last.overflowed())
            .filter(it -> models.apply(it.call()).equals(models.apply(exchange.asked())))
            .count();
    Optional<Integer> stated = ContextOverflow.statedLimit(overflow.detail());
    if (inARow > MAX_OVERFLOWS_IN_A_ROW || messageTokens() > stated.orElse(Integer.MAX_VALUE)) {
      return Optional.empty();
    }
    int known = fixedTokens() + variableTokens();
    int sent = overflow.promptTokens().orElse(known);
    int limit = inARow > 1 ? limitAfter(overflow, sent) / 2 : limitAfter(overflow, sent);
    int context = ConversationContextLoader.isNeeded(exchange) ? sent - known : 0;
    Optional<Integer> contextTokens =
        Optional.of(Math.min(context, limit) / 2).filter(_ -> context > 2 * MIN_VALUE_TOKENS);
    // A provider may report an overflow for a short prompt, which must not cripple the session.
    int lasting =
        Math.max(limit, Math.max(AgentCapabilities.Window.MIN_TOKENS, stated.orElse(0) / 4));
    var budget = turnBudget(limit, contextTokens.orElse(0));
    return shrink(budget, limit, Optional.of(modelLimit(lasting)), contextTokens);
  }

  /** Many servers count the tokens of the answer as part of the limit that they state. */
  private int limitAfter(ModelAnswer.Failed overflow, int sent) {
    int output = agent().limits().maxOutputTokens();
    return ContextOverflow.statedLimit(overflow.detail()).stream()
        .map(it -> it - Math.min(output, it / 4))
        .reduce(sent / 5 * 4, Math::min);
  }

  private ContextCompaction.ModelLimit modelLimit(int tokens) {
    return new ContextCompaction.ModelLimit(
        exchange.models().apply(exchange.asked()).orElse(""), tokens);
  }

  /** Summarises the turns that the last summary call could not take, or gives up on a summary. */
  private Optional<ContextCompaction> afterSummary(ContextCompaction begun, int limit) {
    if (state.memory().size() <= begun.keptTurns()) {
      return Optional.empty();
    }
    ModelAnswer answer =
        exchange.repliesSinceResume().isEmpty()
            ? new ModelAnswer.Failed(409, "An operator has resumed the message.")
            : exchange.repliesSinceResume().getLast().answer();
    Optional<ContextCompaction.ModelLimit> lower = Optional.empty();
    if (answer instanceof ModelAnswer.Failed it && it.overflowed()) {
      var half = limitAfter(it, it.promptTokens().orElse(limit)) / 2;
      lower = Optional.of(modelLimit(Math.max(AgentCapabilities.Window.MIN_TOKENS, half)));
    }
    var rest =
        new ContextCompaction(
            begun.keptTurns(), 0, 0, ContextCompaction.CurrentTurn.UNCHANGED, lower);
    if (lower.isPresent() || SessionStepPlanner.summaryOf(answer).isPresent()) {
      return Optional.of(
          withSummary(rest, lower.map(ContextCompaction.ModelLimit::tokens).orElse(limit)));
    }
    // Excerpts lose more than a summary, so they wait while a later turn may still get one.
    int budget = turnBudget(limit, ContextWindow.contextTokens(state, exchange));
    boolean overflowed = exchange.compactions().anyMatch(it -> it.modelLimit().isPresent());
    return Optional.of(rest).filter(_ -> overflowed || variableTokens() > budget + budget / 5);
  }

  private Optional<ContextCompaction> shrink(
      int budget,
      int limit,
      Optional<ContextCompaction.ModelLimit> modelLimit,
      Optional<Integer> contextTokens) {
    List<RememberedTurn> turns = state.memory();
    int[] sizes = turns.stream().mapToInt(RememberedTurn::tokens).toArray();
    TurnRecord turn = TurnRecord.of(exchange);
    int history = IntStream.of(sizes).sum();
    int current = turn.tokens();
    int before = history + current;
    int target = budget / 2;
    int trimmed = 0;
    for (; trimmed < sizes.length - 1 && history + current > target; trimmed++) {
      history -= trim(sizes, trimmed);
    }
    var change = new ContextCompaction.CurrentTurn(0, 0, Optional.empty(), contextTokens);
    int removed = 0;
    if (history + current > budget / 3 * 2) {
      int allowed = target - Math.min(history, target / 3);
      change =
          shrinkTurn(
              turn, allowed, modelLimit.isPresent() ? allowed : budget / 4 * 3, contextTokens);
      current = turn.after(change).tokens();
      int allowance = Math.max(target - current, target / 3);
      if (history > allowance && sizes[sizes.length - 1] > allowance / 2) {
        history -= trim(sizes, sizes.length - 1);
        trimmed = sizes.length;
      }
      while (history > allowance) {
        history -= sizes[removed++];
      }
    }
    var compaction = new ContextCompaction(turns.size() - removed, 0, trimmed, change, modelLimit);
    return history + current < before || contextTokens.isPresent()
        ? Optional.of(withSummary(compaction, limit))
        : Optional.empty();
  }

  /** Records the trimmed size of a turn and returns the saving. */
  private int trim(int[] sizes, int index) {
    int before = sizes[index];
    sizes[index] = state.memory().get(index).trim().tokens();
    return before - sizes[index];
  }

  /**
   * The model has not read the newest results, so they are shortened only above {@code ceiling}.
   */
  private static ContextCompaction.CurrentTurn shrinkTurn(
      TurnRecord turn, int allowed, int ceiling, Optional<Integer> contextTokens) {
    List<ModelRound> rounds = turn.rounds();
    List<Integer> older = new ArrayList<>();
    int size = turn.tokens();
    while (older.size() < rounds.size() - 1 && size > allowed) {
      ModelRound round = rounds.get(older.size());
      older.add(round.mapCalls(RecordedCall::trim).tokens());
      size -= round.tokens() - older.getLast();
    }
    int olderTokens = older.stream().mapToInt(it -> it).sum();
    int omitted = 0;
    while (size > ceiling && olderTokens > ceiling / 2) {
      size -= older.get(omitted);
      olderTokens -= older.get(omitted++);
    }
    int values =
        (rounds.isEmpty() ? 0 : rounds.getLast().calls().size())
            + (turn.input().tokens() > MIN_VALUE_TOKENS ? 1 : 0)
            + turn.input().attachments().map(it -> Math.max(0, it.size() - 1)).orElse(0);
    Optional<Integer> valueTokens =
        size > ceiling
            ? Optional.of(Math.max(MIN_VALUE_TOKENS, (ceiling - olderTokens) / Math.max(1, values)))
            : Optional.empty();
    return new ContextCompaction.CurrentTurn(omitted, older.size(), valueTokens, contextTokens);
  }

  /** Has the call summarise as many of the removed turns as fit into one prompt. */
  private ContextCompaction withSummary(ContextCompaction compaction, int limit) {
    List<RememberedTurn> turns = state.memory();
    int removed = turns.size() - compaction.keptTurns();
    if (removed == 0
        || !SessionStepPlanner.summarises(agent())
        || hasFailedSummary()
        || exchange.compactions().filter(it -> it.summarisedTurns() > 0).count() >= MAX_SUMMARIES) {
      return compaction;
    }
    int count = 1;
    int left = summaryTokens(limit) - turns.getFirst().tokens();
    while (count < removed && turns.get(count).tokens() <= left) {
      left -= turns.get(count++).tokens();
    }
    return compaction.summarising(count);
  }

  /** Returns the size of the turns that one summary call reads. */
  int summaryTokens(int limit) {
    return Math.max(limit / 4, limit / 10 * 9 - systemTokens());
  }

  private boolean hasFailedSummary() {
    return exchange
        .modelReplies()
        .filter(exchange.isSummary())
        .map(SessionEvent.ModelReplied::answer)
        .filter(it -> !(it instanceof ModelAnswer.Failed failed && failed.overflowed()))
        .anyMatch(it -> SessionStepPlanner.summaryOf(it).isEmpty());
  }

  /** Returns the size that turns may take. Long instructions and many tools leave a quarter. */
  private int turnBudget(int limit, int contextTokens) {
    return Math.max(limit / MIN_SHARE, limit - fixedTokens() - contextTokens);
  }

  private int variableTokens() {
    return state.memory().stream().mapToInt(RememberedTurn::tokens).sum()
        + TurnRecord.of(exchange).tokens();
  }

  private int fixedTokens() {
    return systemTokens() + PromptTokens.of(exchange.received().tools()) + messageTokens();
  }

  private int systemTokens() {
    return RULES_TOKENS
        + PromptTokens.of(agent().role() + agent().goal() + agent().instructions())
        + agent().outputSchema().map(PromptTokens::of).orElse(0)
        + PromptTokens.of(state.history().text());
  }

  private int messageTokens() {
    var received = exchange.received();
    return received
        .claimed()
        .map(PromptTokens::of)
        .orElseGet(() -> PromptTokens.of(received.message()));
  }

  private AgentDefinition agent() {
    return exchange.received().agent();
  }
}
