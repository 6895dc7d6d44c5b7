package io.signalbox.agents.model.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.model.provider.AgentResults;
import io.signalbox.agents.model.provider.ModelPriceTable;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.agents.model.routing.ModelFallbackRouter.RoutingRequest;
import io.signalbox.agents.model.routing.RoutedResult;
import io.signalbox.agents.tool.quota.QuotaAccounting;
import io.signalbox.agents.tool.quota.QuotaTimeouts;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.BudgetBalance;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.QuotaAmounts;
import io.signalbox.protocol.quota.QuotaCommand;
import io.signalbox.protocol.quota.QuotaReply;
import io.signalbox.protocol.quota.TenantLimits;
import io.signalbox.protocol.run.CallBudget;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallRecorder;
import io.signalbox.protocol.thread.ThreadStore;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

/** Checks the order of the pipeline's steps, and what each ending leaves in the budgets. */
class ModelPipelineTest {
  private static final String MODEL = "scripted/m";
  private static final TenantLimits LIMITS =
      new TenantLimits(
          List.of(
              Json.MAPPER.convertValue(
                  Map.of("name", "all", "scope", Map.of(), "calls", 9, "onLimit", OnLimit.WAIT),
                  Budget.class)),
          List.of());

  private static final QuotaReply REFUSED =
      new QuotaReply.Refused(
          new LimitExceeded("budget:all", OnLimit.WAIT),
          "full",
          Duration.ZERO,
          ErrorCode.BUDGET_EXCEEDED.asField(),
          Optional.empty());

  private final List<String> steps = new ArrayList<>();
  private final List<Map<String, String>> headers = new ArrayList<>();
  private boolean canRecord = true;
  private boolean hasRoom = true;
  private TenantLimits limits = LIMITS;
  private Optional<Long> fixedCost = Optional.empty();
  private List<ModelCallRecord> lost = List.of();

  @Test
  void aCallIsReservedAndRecordedBeforeItIsSentAndRecordedBeforeItIsReleased() {
    execute(new ModelAnswer.Text("Hi", Json.object(), new Usage(1, 3, 4, 0)));

    assertThat(steps)
        .containsExactly("reserve", "started", "send", "DONE 7", "ended 200", "release");
  }

  @Test
  void aStartThatCannotBeRecordedSendsNothingAndCostsNothing() {
    canRecord = false;

    assertThatThrownBy(() -> execute(new ModelAnswer.Failed(500, ""))).hasMessageContaining("away");

    assertThat(steps).containsExactly("reserve", "FAILED 0");
  }

  @Test
  void aFailureIsChargedOnlyWithWhatItConsumed() {
    execute(new ModelAnswer.Failed(500, "refused"));
    execute(new ModelAnswer.Failed(504, "broke off", new Usage(1, 3, 1, 0)));

    assertThat(steps).containsSubsequence("FAILED 0", "ended 500", "DONE 4", "ended 504");
  }

  @Test
  void whatIsLeftIsAnnouncedBeforeAStreamBeginsAndAgainAfterTheCall() {
    execute(new ModelAnswer.Text("Hi", Json.object(), new Usage(1, 3, 4, 0)));

    assertThat(headers)
        .extracting(it -> it.get("Signalbox-Remaining-Calls"))
        .containsExactly(null, "9", "8");
  }

  @Test
  void aMeasureThatSavesNothingDoesNotAskTheBudgetAgain() {
    hasRoom = false;

    execute(new ModelAnswer.Failed(500, ""));

    assertThat(steps).containsExactly("reserve", "release");
  }

  @Test
  void aLostCallHasAnEstimatedCostWithOrWithoutABudgetUnlessItHasNoPrice() {
    execute(new ModelAnswer.Failed(500, ""));
    assertThat(lost.getLast().costMicros()).isEmpty();

    fixedCost = Optional.of(70L);
    for (TenantLimits it : List.of(LIMITS, new TenantLimits(List.of(), List.of()))) {
      limits = it;
      execute(new ModelAnswer.Failed(500, ""));
      assertThat(lost.getLast().costMicros()).contains(70L);
      assertThat(lost.getLast().estimated()).isTrue();
    }
  }

  private void execute(ModelAnswer answer) {
    Duration timeout = Duration.ofSeconds(5);
    InstantSource clock = InstantSource.system();
    QuotaAccounting quotas =
        new QuotaAccounting(
            (_, command, _) ->
                CompletableFuture.completedStage(
                    grant(command.apply(TestInbox.<QuotaReply>create().getRef()))),
            new QuotaTimeouts(timeout, timeout, 1),
            clock);
    TracedCall call = new TracedCall(answer, quotas);
    new ModelPipeline(
            _ -> CompletableFuture.completedFuture(ModelCallRules.NONE),
            quotas,
            new ModelPriceTable(Map.of()),
            new ModelFallbackRouter(clock),
            call,
            clock,
            new CachedPromptTracker())
        .execute(call, limits, call);
  }

  private QuotaReply grant(QuotaCommand command) {
    if (command instanceof QuotaCommand.Settle it) {
      steps.add(it.end() + " " + it.actual().map(QuotaAmounts::tokens).orElse(0L));
      return new QuotaReply.Done();
    }
    steps.add("reserve");
    return hasRoom
        ? new QuotaReply.Granted(
            "key",
            Optional.of(
                new BudgetBalance(
                    Optional.empty(), Optional.empty(), Optional.of(9L), Optional.empty())))
        : REFUSED;
  }

  /** A caller that notes each step. */
  private final class TracedCall implements ModelCall<ModelAnswer, Boolean>, ModelCallRecorder {
    private final ModelAnswer answer;
    private final CallBudget account;

    TracedCall(ModelAnswer answer, CallBudget account) {
      this.answer = answer;
      this.account = account;
    }

    @Override
    public Optional<CallBudget> budget() {
      return Optional.of(account);
    }

    @Override
    public ModelCaller caller() {
      return ModelCaller.system(
          "key:a",
          new ModelCallRecord.Origin(
              "acme",
              Optional.empty(),
              Owner.of("key:a"),
              "shop",
              Optional.empty(),
              MODEL,
              Map.of()),
          ModelApi.CHAT,
          new Guardrail.Location("shop", "", "", Optional.empty(), false, Optional.empty()),
          Instant.now());
    }

    @Override
    public RoutingRequest route() {
      return RoutingRequest.direct("acme", MODEL, Instant.MAX);
    }

    @Override
    public AttemptDemand demand(Attempt attempt, Optional<Integer> limit) {
      return new AttemptDemand(
          100,
          100,
          Duration.ZERO,
          fixedCost,
          Optional.of(
              new AttemptDemand.Request(
                  Set.of(), true, () -> new AttemptDemand.Measure(0, false))));
    }

    @Override
    public void announce(Map<String, String> latest) {
      headers.add(latest);
    }

    @Override
    public void started(List<ModelCallRecord> ifLost) {
      if (!canRecord) {
        throw RefusalException.busy("The database is away.");
      }
      lost = ifLost;
      steps.add("started");
    }

    @Override
    public ProviderResult<ModelAnswer> send(Attempt attempt, Optional<Integer> limit) {
      steps.add("send");
      return AgentResults.ofBuiltIn("scripted", answer);
    }

    @Override
    public void ended(List<ModelCallRecord> attempts, Optional<ThreadStore.Response> response) {
      attempts.forEach(it -> steps.add("ended " + it.result().status()));
    }

    @Override
    public Boolean release(RoutedResult<ModelAnswer> result) {
      return steps.add("release");
    }
  }
}
