package io.signalbox.agents.door;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.Load;
import io.signalbox.agents.route.Routing;
import io.signalbox.agents.session.ModelAccounts;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.model.Chat;
import io.signalbox.protocol.quota.Amounts;
import io.signalbox.protocol.quota.Bill;
import io.signalbox.protocol.quota.Budget;
import io.signalbox.protocol.quota.Curbs;
import io.signalbox.protocol.quota.QuotaCommand.End;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reserves the maximum cost of a model call against the budgets and settles the actual usage
 * afterwards.
 */
record Fare(ModelAccounts payers, Curbs curbs, Perform order, Origin origin, Load load) {
  /**
   * Calls the model within its budgets. Sets an output token limit in {@code request} if the route
   * has a lower limit or if a budget cannot be enforced without one.
   */
  ModelAnswer within(Routing.Attempt attempt, ObjectNode request, Supplier<ModelAnswer> model) {
    Optional<Integer> limit =
        Stream.of(Chat.limit(request), attempt.leg().maxOutputTokens())
            .flatMap(Optional::stream)
            .min(Comparator.naturalOrder());
    int most =
        Chat.embeds(request) ? 0 : limit.orElse(AgentDefinition.Limits.STANDARD.maxOutputTokens());
    Optional<Bill> bill =
        curbs.budgets().isEmpty()
            ? Optional.empty()
            : Optional.of(bill(attempt, request, most)).filter(curbs::counts);
    if (most > 0 && (limit.isPresent() || bill.isPresent())) {
      request.put("max_tokens", most).remove("max_completion_tokens");
    }
    return bill.map(it -> paid(it, model)).orElseGet(model);
  }

  private Bill bill(Routing.Attempt attempt, JsonNode request, int most) {
    String model = attempt.leg().model();
    Usage usage =
        payers
            .prices()
            .of(model)
            .of(
                payers
                    .estimate()
                    .of(
                        load.bytes(),
                        request.path("messages").size() + request.path("tools").size(),
                        (long) most * Math.clamp(request.path("n").asInt(), 1, 128)));
    return new Bill(
            order.run().tenant(),
            order.key() + "/" + order.attempt() + "/" + attempt.number(),
            Map.of(
                Budget.RUN,
                order.run().id(),
                Budget.MODEL,
                model,
                Budget.KEY,
                origin.startedBy(),
                Budget.NAMESPACE,
                origin.namespaces().getFirst()),
            amounts(usage, payers.longest().toMillis()))
        .under(origin.namespaces(), origin.root());
  }

  private ModelAnswer paid(Bill bill, Supplier<ModelAnswer> model) {
    Optional<Outcome.Failed> no = payers.accounts().reserve(bill, order.leaseUntil());
    if (no.isPresent()) {
      return new ModelAnswer.Failed(
              no.get().status(), no.get().detail(), no.get().retryAfter(), no.get().limited())
          .withCode(no.get().errorCode());
    }
    long began = payers.clock().millis();
    Optional<Usage> drawn = Optional.empty();
    try {
      ModelAnswer answer = model.get();
      drawn = Optional.of(answer.usage());
      return answer;
    } finally {
      payers
          .accounts()
          .settle(
              bill,
              drawn.map(it -> it.calls() == 0 ? End.FAILED : End.DONE).orElse(End.UNKNOWN),
              drawn.map(it -> amounts(it, payers.clock().millis() - began)));
    }
  }

  private static Amounts amounts(Usage usage, long millis) {
    return new Amounts(1, usage.inputTokens() + usage.outputTokens(), usage.costMicros(), millis);
  }
}
