package io.signalbox.runtime.catalog.policyreplay;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.LocalTarget;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.engine.policy.PolicyEngine;
import io.signalbox.engine.policy.PolicyRequest;
import io.signalbox.engine.policy.condition.ActionHistory;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.agent.AgentTaskPlans;
import io.signalbox.engine.run.interpreter.agent.SenderTools;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.local.LocalCallFacts;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.policy.PolicyReplayRequest;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.run.journal.RunRowReader;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Evaluates the calls of a tenant's past runs again. The numbers of runs, rows, bytes and
 * differences are bounded.
 */
public final class PolicyReplayer {
  private static final int MAX_ROWS = 2_000;
  private static final long MAX_BYTES = 32 << 20;
  private static final int MAX_DIFFERENCES = 1_000;
  private static final List<String> TABLES = List.of("run_view", "logged_run");
  private static final String SET_TIMEOUT = "set local statement_timeout = 10000";

  private PolicyReplayer() {}

  /** Returns the calls that would have been decided differently, newest runs first. */
  public static ObjectNode replay(
      ContentKeyStore keys,
      Connection connection,
      String tenant,
      PolicyReplayRequest request,
      TenantRules rules)
      throws SQLException {
    Sql.execute(connection, SET_TIMEOUT);
    List<String> runs = findRuns(connection, tenant, request);
    boolean more = runs.size() > request.runs();
    int calls = 0;
    int truncatedRuns = 0;
    int different = 0;
    int skipped = 0;
    ArrayNode skippedCalls = Json.MAPPER.createArrayNode();
    ArrayNode changed = Json.MAPPER.createArrayNode();
    for (String run : more ? runs.subList(0, request.runs()) : runs) {
      List<RunEventBatch> batches = new ArrayList<>();
      truncatedRuns += readJournal(keys, connection, new RunId(tenant, run), batches) ? 0 : 1;
      for (PastCallReader.Decisions decisions :
          PastCallReader.of(run, batches, !request.taintRules().isEmpty())) {
        PastCallReader.Call call = decisions.first();
        var verdict = PolicyDecisionDiff.judge(decisions, rules, request.taintRules());
        if (verdict.omitted().isPresent()) {
          skipped++;
          if (skippedCalls.size() < MAX_DIFFERENCES) {
            skippedCalls
                .addObject()
                .put("run", run)
                .put("at", call.at().toString())
                .put("tool", call.tool())
                .put("omitted", verdict.omitted().get());
          }
          continue;
        }
        calls++;
        var difference = verdict.difference();
        different += difference.isPresent() ? 1 : 0;
        if (changed.size() < MAX_DIFFERENCES) {
          difference.ifPresent(changed::add);
        }
      }
    }
    ObjectNode result = Json.object().put("runs", Math.min(runs.size(), request.runs()));
    result.put("calls", calls).put("different", different);
    if (skipped > 0) {
      result.put("skipped", skipped).set("skippedCalls", skippedCalls);
    }
    result.put(
        "complete", !more && skipped == 0 && truncatedRuns == 0 && different <= MAX_DIFFERENCES);
    result.set("changed", changed);
    return result;
  }

  private static List<String> findRuns(
      Connection connection, String tenant, PolicyReplayRequest request) throws SQLException {
    String newest = " order by started_at desc, id desc limit " + (request.runs() + 1);
    String part =
        "(select id, started_at from %s where tenant = ? and started_at >= ? and started_at < ?"
            + (request.namespace().isPresent() ? " and namespace = ?" : "")
            + (request.workflow().isPresent() ? " and workflow = ?" : "")
            + newest
            + ")";
    String sql =
        TABLES.stream().map(part::formatted).collect(Collectors.joining(" union all ", "", newest));
    List<Object> parameters = new ArrayList<>(List.of(tenant, request.from(), request.to()));
    request.namespace().ifPresent(parameters::add);
    request.workflow().ifPresent(parameters::add);
    Sql.forceCustomPlans(connection);
    var values = TABLES.stream().flatMap(_ -> parameters.stream());
    return Sql.query(connection, sql, row -> row.getString("id"), values.toArray());
  }

  /** Reads a run's event batches and returns whether all of them were read. */
  private static boolean readJournal(
      ContentKeyStore keys, Connection connection, RunId run, List<RunEventBatch> batches)
      throws SQLException {
    String id = "run|" + run.text();
    DecryptingRowReader rows = new DecryptingRowReader(keys, connection);
    long bytes = 0;
    while (batches.size() < MAX_ROWS && bytes < MAX_BYTES) {
      List<byte[]> page =
          new RunRowReader(connection, keys)
              .readFrom(id, batches.size() + 1, MAX_ROWS - batches.size());
      if (page.isEmpty()) {
        return true;
      }
      for (byte[] payload : page) {
        batches.add(rows.readBatch(id, payload, RunEventBatch.class));
        bytes += payload.length;
      }
    }
    return false;
  }

  /**
   * Evaluates one past call under the current rules, with the facts that were read for it. The
   * history and the content that an agent had read are no longer known, so a call whose rules
   * depend on them is skipped. A call stays held or refused if a rule caused that which is neither
   * a policy nor a permission. All methods are pure.
   */
  private static final class PolicyDecisionDiff {
    private static final List<String> STRICTNESS = List.of("allow", "ask", "deny");

    /** The difference if the decision would change, or the reason why that is not known. */
    record Verdict(Optional<ObjectNode> difference, Optional<String> omitted) {}

    /**
     * Returns a call's first difference, or else the first reason why one is not known. A call that
     * went on after a later decision differs there only if it would have been restricted more.
     */
    static Verdict judge(PastCallReader.Decisions call, TenantRules rules, List<TaintRule> tried) {
      List<Verdict> verdicts = new ArrayList<>(List.of(judge(call.first(), rules, tried)));
      for (PastCallReader.Call later : call.later()) {
        Verdict verdict = judge(later, rules, tried);
        if (later.decision().equals("deny")
            || verdict
                .difference()
                .filter(it -> isWeaker(it.at("/would/decision").asText(), later.decision()))
                .isEmpty()) {
          verdicts.add(verdict);
        }
      }
      return verdicts.stream()
          .filter(it -> it.difference().isPresent())
          .findFirst()
          .or(() -> verdicts.stream().filter(it -> it.omitted().isPresent()).findFirst())
          .orElse(verdicts.getFirst());
    }

    /**
     * Judges one decision on a call.
     *
     * @param tried the rules with standing plans, whose calls are judged with what the agent had
     *     read
     */
    static Verdict judge(PastCallReader.Call call, TenantRules rules, List<TaintRule> tried) {
      if (call.omitted().isPresent()) {
        return new Verdict(Optional.empty(), call.omitted());
      }
      String agent = call.agent().orElse("");
      var applied =
          call.start().map(it -> SenderTools.rulesFor(rules, it, agent, call.tool())).orElse(rules);
      var request =
          new PolicyRequest(
                  applied,
                  PolicyRequest.Requester.of(call.agent()),
                  call.run(),
                  call.tool(),
                  call.arguments(),
                  Set.of(),
                  call.at())
              .withFacts(call.facts())
              .asTaskCall();
      Optional<PolicyRequest> planned =
          call.requester()
              .flatMap(
                  it -> new AgentTaskPlans(rules, it.state(), it.agent()).replay(request, tried));
      var local = call.local().map(it -> request.asLocal(target(call, it, rules)));
      PolicyRequest question = local.or(() -> planned).orElse(request);
      Optional<String> unknown =
          PolicyEngine.findUnknownInput(question, unknownVariables(call, question));
      if (unknown.isEmpty()) {
        return new Verdict(difference(call, PolicyEngine.decide(question), planned), unknown);
      }

      // The other rules may restrict the call, whatever the unknown values were.
      PolicyDecision mildest =
          PolicyEngine.decide(
              question.withHistory(ActionHistory.RECORDED).withFacts(CallFacts.DEFERRED));
      return isWeaker(call.decision(), mildest.effect())
          ? new Verdict(difference(call, mildest, planned), Optional.empty())
          : new Verdict(Optional.empty(), unknown);
    }

    /** A workflow's own call has read nothing and repeats no call of a job. */
    private static Set<String> unknownVariables(PastCallReader.Call call, PolicyRequest request) {
      boolean isOfAgent =
          call.agent().isPresent()
              || call.local().isPresent()
              || call.start().filter(it -> it.isBuiltIn(JobRequest.JOB)).isPresent();
      if (!isOfAgent) {
        return Set.of("history");
      }
      return request.taintSource().isPresent()
          ? Set.of("history", "job")
          : Set.of("history", "job", "taint");
    }

    private static Optional<ObjectNode> difference(
        PastCallReader.Call call, PolicyDecision verdict, Optional<PolicyRequest> planned) {
      String newDecision = verdict.effect();
      if (newDecision.equals(call.decision())
          || (hasNonPolicyRule(call, planned.isPresent())
              && isWeaker(newDecision, call.decision()))) {
        return Optional.empty();
      }
      ObjectNode result = Json.object().put("run", call.run().id()).put("task", call.task());
      result.put("at", call.at().toString()).put("tool", call.tool());
      result.put("namespace", call.run().workflow().namespace());
      result.put("workflow", call.run().workflow().name());
      call.agent().ifPresent(it -> result.put("agent", it));
      call.local().ifPresent(_ -> result.put("local", true));
      result.set("arguments", call.arguments());
      ObjectNode oldDecision = result.putObject("was").put("decision", call.decision());
      oldDecision.set("rules", Json.tree(call.rules()));
      ObjectNode newNode = result.putObject("would").put("decision", newDecision);
      newNode.set("rules", Json.tree(rules(verdict)));
      if (verdict instanceof PolicyDecision.Refused refused) {
        newNode.put("reason", refused.reason());
      }
      planned
          .flatMap(PolicyRequest::evidence)
          .ifPresent(it -> newNode.set("plans", Json.tree(it.plans())));
      return Optional.of(result);
    }

    private static LocalTarget target(
        PastCallReader.Call call, LocalCallFacts facts, TenantRules rules) {
      var local =
          LocalToolCall.of(facts.callId(), call.tool(), call.arguments())
              .withWorkingDirectory(facts.workingDirectory())
              .withNamespace(facts.toolNamespace());
      return LocalTarget.of(local, rules, call.run().workflow().name().equals(JobRequest.JOB));
    }

    private static boolean hasNonPolicyRule(PastCallReader.Call call, boolean isTaintKnown) {
      return call.rules().stream()
          .filter(it -> !(isTaintKnown && it.matches("(confirm:)?taint-steered")))
          .anyMatch(it -> !it.startsWith("policy:") && !it.startsWith("permission:"));
    }

    private static boolean isWeaker(String newDecision, String oldDecision) {
      return STRICTNESS.indexOf(newDecision) < STRICTNESS.indexOf(oldDecision);
    }

    private static List<String> rules(PolicyDecision verdict) {
      return verdict instanceof PolicyDecision.Held held
          ? held.approvals().stream().map(it -> it.rule()).toList()
          : List.of(verdict.rule());
    }
  }
}
