package io.signalbox.engine.run.interpreter.decision;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DataSchemaValidator;
import io.signalbox.engine.definition.DslDurations;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.action.ActionLedger;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.blob.JsonMemoryEstimator;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.run.CallTimeline;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Holds one decision in progress: its fixed inputs, the state after the events so far, and the
 * tasks to advance. It knows no handler, and lives only as long as the decision.
 */
public final class DecisionContext {
  private final RunId run;
  private final WorkflowDefinition definition;
  private final TenantRules rules;
  private final RunBounds bounds;
  private final Instant now;
  private final BooleanSupplier shouldYield;
  private final ActionLedger actions;

  private final Predicate<String> secretExists;
  private final Function<String, Optional<String>> pseudonyms;
  private final int formatLevel;
  private final List<RunEvent> events = new ArrayList<>();
  private final Deque<Long> scheduled = new ArrayDeque<>();
  private final JsonMemoryEstimator weight = new JsonMemoryEstimator();
  private final RunPhase initialPhase;
  private RunState state;
  private Optional<RunState> unpaused = Optional.empty();
  private long bytes;
  private boolean withholdsWrites;
  private Optional<JobAnswer> jobAnswer = Optional.empty();

  public DecisionContext(
      RunId run,
      WorkflowDefinition definition,
      TenantRules rules,
      RunBounds bounds,
      Predicate<String> secretExists,
      Function<String, Optional<String>> pseudonyms,
      int formatLevel,
      RunState state,
      Instant now,
      BooleanSupplier shouldYield,
      ActionLedger actions) {
    this.actions = actions;
    this.shouldYield = shouldYield;
    this.run = run;
    this.definition = definition;
    this.rules = rules;
    this.bounds = bounds;
    this.secretExists = secretExists;
    this.pseudonyms = pseudonyms;
    this.formatLevel = formatLevel;
    this.state = state;
    this.initialPhase = state.phase();
    this.now = now;
  }

  public RunId run() {
    return run;
  }

  public WorkflowDefinition definition() {
    return definition;
  }

  public TenantRules rules() {
    return rules;
  }

  public RunBounds bounds() {
    return bounds;
  }

  public Instant now() {
    return now;
  }

  /** Returns the phase in which this decision found the run. */
  public RunPhase initialPhase() {
    return initialPhase;
  }

  public RunState state() {
    return state;
  }

  /** Freezes the run for the rest of this decision, without an event. */
  void pause(Freeze freeze) {
    unpaused = Optional.of(journalledState());
    state = state.pausedBy(freeze);
  }

  /** Makes every write in doubt wait for a person, whatever its policy. */
  public void withholdWrites() {
    withholdsWrites = true;
  }

  boolean withholdsWrites() {
    return withholdsWrites;
  }

  /** Returns the state that the events alone produce, which a {@link #pause} does not change. */
  public RunState journalledState() {
    return unpaused.orElse(state);
  }

  /** Returns the earlier actions that the batch knows, and its claims. */
  public ActionLedger actions() {
    return actions;
  }

  /** Returns whether this decision may store the formats of that level. */
  public boolean atLeast(int required) {
    return formatLevel >= required;
  }

  public boolean isReplay() {
    return state.replay().isPresent();
  }

  public boolean hasSecret(String name) {
    return secretExists.test(name) || rules.connections().secrets().containsKey(name);
  }

  /** Returns the values of those of the pseudonyms for which this run has stored one. */
  public Map<String, String> findValues(Set<String> names) {
    Map<String, String> values = new HashMap<>();
    names.forEach(name -> pseudonyms.apply(name).ifPresent(it -> values.put(name, it)));
    return values;
  }

  /** Returns the id of the call, approval or subscription that a task execution creates. */
  public String keyOf(TaskExecution execution) {
    return run.id() + "-" + execution.id();
  }

  /** Returns the principal on whose behalf the run acts. */
  public String requester() {
    return state.begun().map(RunStartInfo::startedBy).orElse("unknown");
  }

  public long nextSeq() {
    return state.nextSeq();
  }

  /**
   * Records an event, and applies it to the state.
   *
   * @throws IllegalStateException if it sends or settles a call against the table of call states
   */
  public void record(RunEvent event) {
    CallTimeline.callId(event).map(state.live()::get).ifPresent(it -> it.callState().check(event));
    state = state.after(event, now);
    unpaused = unpaused.map(it -> it.after(event, now));
    events.add(event);
    bytes = weight.add(event);
  }

  /**
   * Journals the call that an agent or a job requests below this execution, and returns its number.
   *
   * @param refusal the reason, if the rule refuses the call
   */
  public long recordRequest(
      TaskExecution parent,
      TaskExecution.ToolCallOrigin call,
      String rule,
      Optional<String> refusal) {
    long id = nextSeq();
    SessionId session = call.session();
    String task = parent.task();
    String callId = call.callId();
    String tool = call.tool();
    JsonNode arguments = call.arguments();
    Optional<LocalCallFacts> local = Optional.empty();
    record(
        refusal.isPresent()
            ? new RunEvent.ToolRefused(
                id, parent.id(), task, session, callId, tool, arguments, rule, refusal.get(), local)
            : new RunEvent.ToolRequested(
                id, parent.id(), task, session, callId, tool, arguments, rule, local));
    return id;
  }

  /** Settles a call under its execution's own key, and schedules the execution. */
  public void settle(TaskExecution execution, Outcome outcome, String settledBy) {
    settle(execution, keyOf(execution), outcome, settledBy);
  }

  /** Settles a call whose key may be that of an earlier execution. */
  public void settle(TaskExecution execution, String key, Outcome outcome, String settledBy) {
    record(new RunEvent.CallSettled(execution.id(), execution.task(), key, outcome, settledBy));
    schedule(execution.id());
  }

  /** Returns the estimated heap size of the events. */
  public long bytes() {
    return bytes;
  }

  public List<RunEvent> events() {
    return List.copyOf(events);
  }

  /** Sets the call with which a request to a job is answered. */
  public void answer(JobAnswer answer) {
    jobAnswer = Optional.of(answer);
  }

  public Optional<JobAnswer> jobAnswer() {
    return jobAnswer;
  }

  public void schedule(long id) {
    scheduled.add(id);
  }

  public void scheduleFirst(long id) {
    scheduled.addFirst(id);
  }

  public boolean hasScheduled() {
    return !scheduled.isEmpty();
  }

  public long takeScheduled() {
    return scheduled.remove();
  }

  /** Returns whether the event batch is full. Remaining work continues in the next batch. */
  public boolean isBatchFull() {
    return events.size() >= bounds.eventsPerBatch()
        || bytes >= bounds.limits().maxBatchBytes()
        || shouldYield.getAsBoolean();
  }

  /**
   * Schedules every execution that can continue without external input, for a run that continues
   * after a stop.
   */
  public void scheduleAll() {
    state.index().runnable().forEach(this::schedule);
  }

  /** Fails if a schema is declared for this section of the task and the value violates it. */
  public void validateSchema(String pointer, String section, JsonNode value) {
    Optional<String> error = DataSchemaValidator.of(definition).validate(pointer, section, value);
    if (error.isPresent()) {
      throw section.equals("output")
          ? new OutputSchemaException(error.get())
          : new IllegalArgumentException(error.get());
    }
  }

  /** Returns the variables that the task's expressions see, in a map that the caller may change. */
  public Map<String, JsonNode> variables(TaskExecution execution) {
    return variables().of(execution);
  }

  public ExpressionVariables variables() {
    return new ExpressionVariables(run, definition, state);
  }

  public Duration duration(JsonNode spec, JsonNode input, Map<String, JsonNode> variables) {
    return durationFromNow(Expressions.evaluateTemplate(spec, input, variables));
  }

  /** Parses a duration relative to the current time. */
  public Duration durationFromNow(JsonNode value) {
    return DslDurations.parse(value, now)
        .orElseThrow(() -> new IllegalArgumentException("not a duration: " + value));
  }

  public WorkflowStep step(String pointer) {
    return definition.requireStep(pointer);
  }
}
