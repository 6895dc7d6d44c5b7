package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.builtin.ConversationToolAccess;
import io.signalbox.agents.tool.ToolResultAccess;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.HttpStatusClassifier;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Verdict;
import io.signalbox.bench.promise.HistoryResources;
import io.signalbox.bench.promise.Order;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ActingAccount;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.run.entity.SimulatedRun;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * Stands in for the call dispatcher and the transport to the history's service. The budgets and the
 * classification of the service's answers are the real ones.
 */
final class SimulatedExecutor {
  /** The longest time for which a request is in transit, which is below the tools' timeout. */
  static final Duration MAX_TRANSIT = Duration.ofSeconds(8);

  /** The name under which a theme serves the HTTP calls of workflows. */
  static final String HTTP = "call:http";

  /** The services of themes, by the names of their tools. */
  final Map<String, Function<Perform, OutsideWorld.ServiceAnswer>> services = new HashMap<>();

  /** The probes of those services. Any status but 200 means that the call was not found. */
  final Map<String, Function<Perform, OutsideWorld.ServiceAnswer>> probes = new HashMap<>();

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final OutsideWorld world;
  private final QuotaAccounting quotas;
  private final ConversationStore conversations;
  private Duration answerDelay = Duration.ZERO;

  /**
   * An attempt that has reached a service.
   *
   * @param rulesVersion the version of the rules under which its run decided to send it
   * @param status the status of the service's answer
   */
  record ServedCall(Perform call, long rulesVersion, long at, int status) {

    Optional<Evidence.Answer> finalAnswer() {
      return payment()
          .filter(_ -> status == 200 || status == 422)
          .map(
              it ->
                  new Evidence.Answer(
                      call.key(), it.booking(), status == 200 ? Verdict.MADE : Verdict.NOT_MADE));
    }

    Optional<Order.Payment> payment() {
      return HistoryResources.payment(name(call), call.arguments());
    }
  }

  SimulatedExecutor(
      SimulatedCluster cluster,
      OutsideWorld world,
      QuotaAccounting quotas,
      ConversationStore conversations) {
    this.cluster = cluster;
    this.queue = cluster.queue;
    this.world = world;
    this.quotas = quotas;
    this.conversations = conversations;
  }

  void perform(SimulatedRun run, Perform call) {
    boolean pays =
        call.mode() == Perform.Mode.SEND && call.tool().filter(InternalTools::isInternal).isEmpty();
    TenantRules rules = run.decidedUnder().orElseGet(cluster::rules);
    if (pays && isFrozen(call, rules)) {
      cluster.violations.add(
          new Violation(
              Violation.Rule.NOTHING_WITHOUT_PERMISSION,
              "dispatched-while-frozen",
              "Attempt %d of %s was sent while a freeze held."
                  .formatted(call.attempt(), call.key())));
    }
    if (pays && queue.injects(SimulatedFault.KILLED_BEFORE_EFFECT, run)) {
      queue.within(0, () -> cluster.kill(run.node()));
      return;
    }
    run.setInFlight(call.key(), true);
    RunCommand.Performed[] performed = new RunCommand.Performed[1];
    Runnable report =
        cluster.whileAlive(
            run.node(),
            () -> {
              run.setInFlight(call.key(), false);
              cluster.tell(run.id, performed[0]);
            });
    boolean isLate = call.mode() == Perform.Mode.SEND && !call.mayStartAt(queue.instant());
    boolean isDelayed = pays && queue.injects(SimulatedFault.REQUEST_DELAYED, run);
    if (isDelayed && queue.injects(SimulatedFault.KILLED_IN_TRANSIT, run)) {
      queue.within(5, () -> cluster.kill(run.node()));
    }
    // A request that has left its node arrives even if that node is killed.
    queue.within(
        isDelayed ? (int) MAX_TRANSIT.toMillis() : 5,
        () -> {
          answerDelay = Duration.ZERO;
          performed[0] =
              SimulatedGuardrails.EXECUTOR.execute(
                  call,
                  passed ->
                      quotas.executeWithinQuota(
                          passed,
                          () ->
                              isLate
                                  ? CallException.leaseExpired().outcome()
                                  : execute(passed, rules)));
          if (pays && queue.injects(SimulatedFault.KILLED_AFTER_EFFECT, run)) {
            cluster.kill(run.node());
          }
          queue.after(answerDelay.plusMillis(queue.nextInt(30)), report);
        });
  }

  /** The checker cannot know when a call was decided, so this is checked here. */
  private static boolean isFrozen(Perform call, TenantRules rules) {
    return rules.limits().freezes().stream()
        .anyMatch(
            it ->
                it.target().equals(name(call))
                    || it.scope().equals(call.owner().orElseThrow().principal()));
  }

  private static String name(Perform call) {
    return call.kind() == CallKind.HTTP ? HTTP : tool(call).name();
  }

  private static ToolDefinition tool(Perform call) {
    return call.tool()
        .orElseThrow(() -> new IllegalArgumentException(call.kind() + " is not simulated."));
  }

  private Outcome execute(Perform call, TenantRules rules) {
    if (call.kind() == CallKind.HTTP) {
      var answer = record(call, rules, Objects.requireNonNull(services.get(HTTP)).apply(call));
      return OutcomeClassifier.of(true, call).classify(toEnding(answer, false));
    }
    ToolDefinition tool = tool(call);
    if (InternalTools.isInternal(tool)) {
      return new Outcome.Succeeded(ConversationToolAccess.execute(conversations, call), Usage.NONE);
    }
    if (call.hasToolOfKind(LocalToolCall.KIND)) {
      return call.carriesReport()
          ? Json.fromTree(call.arguments(), Outcome.class)
          : ClientTool.handOver(call.arguments());
    }
    Optional<ActingAccount> account = ActingAccount.of(tool);
    if (account.filter(it -> !isConnected(it)).isPresent()) {
      return new Outcome.Failed("authentication", 401, "Connect your account.", Optional.empty())
          .withCode(ErrorCode.CONNECTION_REQUIRED);
    }
    boolean isMcp = tool.kind().equals("mcp");
    String key = IdempotencyMarker.of(call).text();
    if (call.mode() == Perform.Mode.PROBE && probes.containsKey(tool.name())) {
      OutsideWorld.ServiceAnswer found = probes.get(tool.name()).apply(call);
      answerDelay = found.delay();
      return found.status() == 200 ? ToolOutcomes.succeeded(found.body()) : ToolOutcomes.absent();
    }
    if (call.mode() == Perform.Mode.PROBE) {
      return world.find(key).map(ToolOutcomes::succeeded).orElseGet(ToolOutcomes::absent);
    }
    String token =
        account
            .map(it -> HistoryResources.account(SimulatedGateway.callerOf(it.principal())))
            .orElse("");
    OutsideWorld.ServiceAnswer answer =
        services
            .getOrDefault(
                tool.name(), _ -> world.pay(tool.name(), call.arguments(), key, token, ""))
            .apply(call);
    record(call, rules, answer);
    OutcomeClassifier classifier = OutcomeClassifier.of(true, call);
    // Half of the refusals arrive as a result, which the tool's failsWhen recognizes.
    if (answer.status() == 422 && queue.millis() % 2 == 0) {
      JsonNode body = Json.object().put("ok", false).set("error", answer.body());
      return ToolResultAccess.findFailure(
              tool, classifier, ".ok == false", isMcp ? toMcpResult(body) : body)
          .orElseThrow();
    }
    return classifier.classify(toEnding(answer, isMcp));
  }

  private OutsideWorld.ServiceAnswer record(
      Perform call, TenantRules rules, OutsideWorld.ServiceAnswer answer) {
    queue.note(
        () ->
            "the service answers %d to %s of %s"
                .formatted(answer.status(), call.arguments(), call.key()));
    answerDelay = answer.delay();
    cluster.served.add(new ServedCall(call, rules.version(), world.now(), answer.status()));
    return answer;
  }

  private boolean isConnected(ActingAccount account) {
    return cluster.rules().accounts().orElseThrow().connections().values().stream()
        .anyMatch(
            it ->
                it.key().principal().equals(account.principal())
                    && account.consent().filter(c -> c.connection().equals(it.id())).isPresent());
  }

  private static CallEnding toEnding(OutsideWorld.ServiceAnswer answer, boolean isMcp) {
    if (answer.status() == 200) {
      return new CallEnding.Completed(isMcp ? toMcpResult(answer.body()) : answer.body());
    }
    int status = answer.status() == 0 ? 502 : answer.status();
    String text = answer.body().toString();
    var error = new Outcome.Failed("communication", status, text, Optional.empty());
    return answer.status() == 0
        ? new CallEnding.NoResponse(error)
        : HttpStatusClassifier.classify("POST", status, text, error, answer.body());
  }

  private static JsonNode toMcpResult(JsonNode body) {
    ObjectNode result = Json.object();
    result.putArray("content").addObject().put("type", "text").put("text", body.toString());
    return result;
  }
}
