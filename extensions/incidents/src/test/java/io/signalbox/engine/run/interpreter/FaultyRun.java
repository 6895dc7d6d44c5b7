package io.signalbox.engine.run.interpreter;

import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.incidents.diagnosis.RunDiagnosis.Kind;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.policy.Policy;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A run of the real engine with one fault. Its position and the surrounding steps, blocks, retries
 * and handlers are random.
 */
final class FaultyRun {
  /** What can be made to go wrong; each has a step named {@code bad}, but for a bad input. */
  static final List<Kind> KINDS =
      List.of(
          Kind.TOOL_ERROR,
          Kind.TIMEOUT,
          Kind.RESULT,
          Kind.POLICY,
          Kind.BUDGET,
          Kind.MODEL_REFUSAL,
          Kind.EXPRESSION,
          Kind.LOST_NODE,
          Kind.LOST_DATABASE,
          Kind.APPROVAL_EXPIRED,
          Kind.APPROVAL_REJECTED,
          Kind.TOOL_CHANGED,
          Kind.MISSING_SECRET,
          Kind.INPUT,
          Kind.CHILD_RUN,
          Kind.UNKNOWN_OUTCOME,
          Kind.RATE_LIMIT,
          Kind.FROZEN,
          Kind.EGRESS,
          Kind.GUARDRAIL);

  private static final String HEAD =
      """
      document: { dsl: '1.0.3', namespace: default, name: play, version: '1.0.0' }
      use: { secrets: [token] }
      do:
      """;

  private final SplittableRandom random;
  private final Optional<Kind> fault;
  private final StringBuilder yaml = new StringBuilder(HEAD);
  final RunSimulator play;
  private int answered;

  /** Without a fault all goes well. */
  FaultyRun(long seed, Optional<Kind> fault) {
    this.random = new SplittableRandom(seed);
    this.fault = fault;
    steps(random.nextInt(1, 6), "a");
    fault.ifPresentOrElse(this::bad, this::good);
    steps(random.nextInt(0, 4), "z");
    this.play = RunSimulator.whole(yaml.toString());
  }

  private void line(int indent, String text) {
    yaml.append(" ".repeat(indent)).append(text).append('\n');
  }

  /** Steps that keep what came in, and add something of their own. */
  private void steps(int count, String prefix) {
    String keep = "output: { as: '${ $input + {seen: .} }' }";
    for (int i = 0; i < count; i++) {
      String name = prefix + i;
      switch (random.nextInt(4)) {
        case 0 -> line(2, "- " + name + ": { set: { n: " + i + " }, " + keep + " }");
        case 1 -> line(2, "- " + name + ": { call: tool, with: { tool: fine }, " + keep + " }");
        case 2 -> line(2, "- " + name + ": { do: [ { in" + name + ": { set: '${ . }' } } ] }");
        default ->
            line(
                2,
                "- "
                    + name
                    + ": { try: [ { t"
                    + name
                    + ": { call: tool, with: { tool: shaky }, "
                    + keep
                    + " } } ], catch: { retry: { delay: PT1S, limit: { attempt: { count: 3 } } } }"
                    + " }");
      }
    }
  }

  private void good() {
    line(2, "- total: { set: { t: '${ .order.total * 2 }' }, output: { as: '${ $input }' } }");
  }

  private void bad(Kind kind) {
    String step = step(kind);
    if (kind == Kind.APPROVAL_EXPIRED) {
      line(2, "- bad: " + step);
      line(
          2,
          "- stop: { if: '${ .decision != \"approve\" }', raise: { error: { type:"
              + " 'https://x.test/no', status: 403, title: No } } }");
      return;
    }
    switch (random.nextInt(4)) {
      case 0 -> line(2, "- block: { do: [ { bad: " + step + " } ] }");
      case 1 ->
          line(
              2,
              "- guard: { try: [ { bad: "
                  + step
                  + " } ], catch: { do: [ { tell: { raise: { error: { type: 'https://x.test/e',"
                  + " status: 500, title: Broken } } } } ] } }");
      case 2 ->
          line(
              2,
              "- again: { try: [ { bad: "
                  + step
                  + " } ], catch: { retry: { delay: PT1S, limit: { attempt: { count: 2 } } } } }");
      default -> line(2, "- bad: " + step);
    }
  }

  private static String step(Kind kind) {
    return switch (kind) {
      case EXPRESSION -> "{ set: { n: '${ {} * 1 }' } }";
      case INPUT -> "{ set: { n: '${ .order.total * 2 }' } }";
      case MISSING_SECRET ->
          "{ call: http, with: { method: get, endpoint: 'http://127.0.0.1:9/x', headers: { a: '${"
              + " $secrets.token }' } } }";
      case MODEL_REFUSAL -> "{ call: agent, with: { agent: helper, message: hello } }";
      case APPROVAL_EXPIRED ->
          "{ call: approval, with: { title: 'Ship it?', approvers: ['role:boss'], expires: PT1H }"
              + " }";
      case CHILD_RUN ->
          "{ run: { workflow: { namespace: default, name: child, version: '1.0.0' } } }";
      default -> "{ call: tool, with: { tool: broken, arguments: { a: 1 } } }";
    };
  }

  /** Plays it until nothing more happens. */
  FaultyRun run() {
    play.tool("fine", OnUnknownOutcome.IDEMPOTENT)
        .tool("shaky", OnUnknownOutcome.IDEMPOTENT)
        .agent("helper");
    Kind kind = fault.orElse(Kind.OTHER);
    switch (kind) {
      case APPROVAL_REJECTED -> play.tool("broken", OnUnknownOutcome.ASK, "role:boss");
      case TOOL_CHANGED -> play.tool(changed());
      default -> play.tool("broken", ToolRisk.WRITE, OnUnknownOutcome.ASK);
    }
    if (kind == Kind.MISSING_SECRET) {
      play.secrets();
    }
    if (kind == Kind.POLICY) {
      play.policies(
          new Policy(
              "house",
              "",
              "enforce",
              List.of(
                  new Policy.Rule(
                      "no",
                      Policy.Effect.DENY,
                      List.of("broken"),
                      Optional.empty(),
                      List.of(),
                      Optional.empty(),
                      List.of(),
                      Optional.empty()))));
    }
    if (kind == Kind.FROZEN) {
      Freeze freeze = new Freeze("f1", Freeze.TOOL, "broken", "drill", "user:ada", Instant.EPOCH);
      play.limits = new TenantLimits(List.of(), List.of(freeze));
    }
    play.start(kind == Kind.INPUT ? "{\"order\":{\"id\":7}}" : "{\"order\":{\"total\":5}}");
    for (int i = 0; i < 200 && !play.status().ended() && answer(kind); i++) {}
    return this;
  }

  private boolean answer(Kind kind) {
    List<RunEvent.CallDispatched> sent = play.facts(RunEvent.CallDispatched.class);
    if (answered < sent.size()) {
      RunEvent.CallDispatched next = sent.get(answered++);
      boolean shaky = next.target().equals("shaky");
      if (shaky && next.attempt() == 1 && random.nextInt(3) == 0) {
        play.fail(next.key(), next.attempt(), "communication", 503);
      } else if (shaky || next.target().equals("fine")) {
        play.succeed(next.key(), next.attempt(), "{\"ok\":true}");
      } else {
        happen(kind, next.key(), next.attempt());
      }
      return true;
    }
    Optional<RunEvent.ApprovalRequested> asked =
        play.facts(RunEvent.ApprovalRequested.class).stream()
            .filter(
                it ->
                    play.view().waitingFor().stream()
                        .anyMatch(w -> w.id().equals(Optional.of(it.approvalId()))))
            .findFirst();
    if (asked.isPresent() && kind == Kind.APPROVAL_REJECTED) {
      play.decide(asked.get().approvalId(), "reject", "user:bob", "boss");
      return true;
    }
    boolean timed =
        play.view().waitingFor().stream().anyMatch(it -> it.kind().equals("timer"))
            || asked.isPresent();
    if (timed) {
      play.pass(Duration.ofHours(2));
    }
    return timed;
  }

  private void happen(Kind kind, String key, int attempt) {
    switch (kind) {
      case LOST_NODE -> play.crash();
      case CHILD_RUN -> {
        ChildRunsTest.pinned(play, key);
        play.give(new RunInput.Performed(key, attempt, outcome(kind)));
      }
      case UNKNOWN_OUTCOME -> play.pass(Duration.ofMinutes(10));
      default -> play.give(new RunInput.Performed(key, attempt, outcome(kind)));
    }
  }

  private static Outcome outcome(Kind kind) {
    return switch (kind) {
      case TIMEOUT -> failed("timeout", 408, "no answer within PT10S");
      case RESULT ->
          failed(
                  "runtime",
                  502,
                  "the result does not fit what the tool declares: /total is required")
              .withCode(ErrorCode.RESULT_INVALID);
      case BUDGET ->
          new Outcome.Failed(
              "communication",
              429,
              "no room",
              Optional.of(Duration.ofSeconds(20)),
              Optional.empty(),
              Optional.of(new LimitExceeded("budget:b", OnLimit.FAIL)));
      case MODEL_REFUSAL ->
          failed("validation", 422, "the model declined: I will not")
              .withCode(ErrorCode.MODEL_REFUSED);
      case LOST_DATABASE ->
          failed("communication", 503, "datasource main: connection refused")
              .withCode(ErrorCode.DATASOURCE_UNAVAILABLE);
      case RATE_LIMIT -> failed("communication", 429, "broken answered 429: slow down");
      case EGRESS ->
          failed("authorization", 403, "egress: nothing was sent: host.test: is inside")
              .withCode(ErrorCode.EGRESS_DENIED);
      case GUARDRAIL ->
          new Outcome.Failed(
              "authorization",
              403,
              "a card number",
              Optional.empty(),
              Optional.of(
                  WorkflowError.standard("authorization", 403, "Not allowed", "a card number", "")
                      .withRule("guardrail:cards")));
      case CHILD_RUN ->
          new Outcome.Failed(
              "runtime",
              500,
              "it failed",
              Optional.empty(),
              Optional.of(
                  WorkflowError.standard("runtime", 500, "Runtime error", "it failed", "/do/0/x")));
      default -> failed("communication", 500, "broken answered 500: oops");
    };
  }

  private static Outcome.Failed failed(String kind, int status, String detail) {
    return new Outcome.Failed(kind, status, detail, Optional.empty());
  }

  private static ToolDefinition changed() {
    return new ToolDefinition(
        "broken",
        "mcp",
        "now with other words",
        Json.object(),
        Optional.empty(),
        ToolRisk.WRITE,
        OnUnknownOutcome.ASK,
        Duration.ofSeconds(10),
        List.of(),
        Json.object().put("server", "s").put("quarantined", true));
  }
}
