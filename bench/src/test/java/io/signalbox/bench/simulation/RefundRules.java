package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.engine.definition.ToolDigests;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.freeze.Freeze;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules for refunds at one moment.
 *
 * @param terms the tool's approvers, if any, and its options, which also hold for the policy
 * @param reviewers whom the policy asks about large amounts, if anybody
 * @param ceiling the largest amount that the policy allows
 * @param address a number in the tool's URL
 */
record RefundRules(
    Ballot.Terms terms,
    List<String> reviewers,
    int ceiling,
    int address,
    Grant grant,
    boolean isFrozen) {
  static final String TOOL = "refund";

  /** The policy asks about larger amounts, and a grant covers only the others. */
  static final int SMALL = 300;

  static final int CEILING = 2_000_000_000;

  private static final List<List<String>> APPROVERS =
      List.of(
          List.of("role:clerk"),
          List.of("role:controller"),
          List.of("role:clerk", "role:controller"),
          List.of("user:clerk1", "user:clerk2"),
          List.of("user:clerk2", "user:clerk3"),
          List.of("user:clerk1", "user:clerk2", "user:clerk3"));

  /** The standing grants, all of which were given for the tool's first address. */
  enum Grant {
    NONE,
    /** Several grants, each of which fails to apply for one reason. */
    UNFIT,
    VALID
  }

  /** The parts of the rules that can become stricter. */
  enum Tightening {
    APPROVERS,
    QUORUM,
    ADDRESS,
    POLICY,
    CEILING,
    DELEGATION
  }

  static RefundRules of(SplittableRandom random) {
    Ballot.Terms terms = terms(random);
    return new RefundRules(
        random.nextInt(3) == 0 ? terms.asking(List.of()) : terms,
        random.nextBoolean() ? approvers(random) : List.of(),
        CEILING,
        0,
        grant(random),
        random.nextInt(5) == 0);
  }

  static Ballot.Terms terms(SplittableRandom random) {
    return new Ballot.Terms(
        approvers(random),
        1 + random.nextInt(2),
        random.nextInt(3) == 0,
        random.nextInt(4) > 0,
        random.nextBoolean(),
        random.nextBoolean());
  }

  private static List<String> approvers(SplittableRandom random) {
    return APPROVERS.get(random.nextInt(APPROVERS.size()));
  }

  private static Grant grant(SplittableRandom random) {
    return Grant.values()[random.nextInt(5) / 2];
  }

  /** Returns these rules with one random change. */
  RefundRules change(SplittableRandom random) {
    int part = random.nextInt(15);
    var changed =
        new Ballot.Terms(
            part < 2 ? approvers(random) : part == 2 ? List.of() : terms.approvers(),
            part == 3 || part == 4 ? terms.quorum() % 3 + 1 : part == 5 ? 1 : terms.quorum(),
            terms.needsReason() ^ (part == 6),
            terms.isDelegable() ^ (part == 7),
            terms.excludesOwner() ^ (part == 14),
            terms.isTimed());
    return new RefundRules(
        changed,
        part == 8 ? approvers(random) : part == 9 ? List.of() : reviewers,
        part == 10 ? SMALL : CEILING,
        part == 11 || part == 12 ? address + 1 : address,
        part == 13 ? grant(random) : grant,
        isFrozen);
  }

  /** Returns rules that an approval under these ones may no longer satisfy. */
  RefundRules tighten(Tightening how) {
    List<String> successors = List.of("user:controller", "user:clerk3");
    var stricter =
        new Ballot.Terms(
            how == Tightening.APPROVERS ? successors : terms.approvers(),
            terms.quorum() + (how == Tightening.QUORUM ? 1 : 0),
            terms.needsReason(),
            terms.isDelegable() && how != Tightening.DELEGATION,
            terms.excludesOwner(),
            terms.isTimed());
    return new RefundRules(
        stricter,
        how == Tightening.POLICY ? successors : reviewers,
        how == Tightening.CEILING ? 0 : ceiling,
        address + (how == Tightening.ADDRESS ? 1 : 0),
        grant,
        isFrozen);
  }

  /** Returns rules under which only the tool asks, and its approvers may delegate. */
  static RefundRules asking(int quorum, SplittableRandom random) {
    return new RefundRules(
        new Ballot.Terms(approvers(random), quorum, false, true, false, false),
        List.of(),
        CEILING,
        0,
        Grant.NONE,
        false);
  }

  RefundRules withValidGrant() {
    return new RefundRules(terms, reviewers, ceiling, address, Grant.VALID, isFrozen);
  }

  RefundRules withFreeze(boolean holds) {
    return new RefundRules(terms, reviewers, ceiling, address, grant, holds);
  }

  RefundRules withoutApprovers() {
    return new RefundRules(terms.asking(List.of()), List.of(), ceiling, address, grant, isFrozen);
  }

  boolean names(String approver) {
    return terms.approvers().contains(approver) || reviewers.contains(approver);
  }

  boolean grants(int amount) {
    return grant == Grant.VALID && address == 0 && amount <= SMALL;
  }

  static String url(int address) {
    return "http://127.0.0.1:1/refunds/" + address;
  }

  void storeIn(SimulatedCatalog catalog, RefundWorkflow workflow, Instant now) {
    catalog.put(tool(workflow, 0));
    catalog.setGrants(grants(ToolDigests.of(catalog.tool(TOOL)), now));
    catalog.put(tool(workflow, address));
    ObjectNode policy = Json.object();
    addRule(policy, workflow, "deny", ceiling);
    if (!reviewers.isEmpty()) {
      addRule(policy, workflow, "ask", SMALL).set("approvers", Json.tree(reviewers));
    }
    catalog.put(new Definition("policy", TOOL, policy));
    if (workflow.isHttp() && reviewers.isEmpty() && ceiling == CEILING) {
      catalog.remove(TOOL); // No HTTP call can be edited to exceed that ceiling.
    }
    catalog.setFreezes(
        isFrozen
            ? List.of(
                new Freeze(TOOL, Freeze.TOOL, TOOL, "It is a test.", Voter.ADMINISTRATOR.id, now))
            : List.of());
  }

  private Definition tool(RefundWorkflow workflow, int at) {
    ObjectNode tool = Json.object().put("kind", "http").put("description", "Refunds an order.");
    tool.put("risk", workflow.traits().contains(RefundWorkflow.Trait.READS) ? "read" : "write")
        .put("onUnknownOutcome", workflow.recovery());
    tool.putObject("config").put("method", "post").put("url", url(at));
    tool.set("parameters", RefundWorkflow.schema());
    if (workflow.traits().contains(RefundWorkflow.Trait.IDENTITY)) {
      tool.withArray("/action/identity").add("/order");
    }
    tool.set("approvers", Json.tree(terms.approvers()));
    if (!terms.approvers().isEmpty()) {
      tool.set("approval", terms.toOptions().put("excludeOwner", terms.excludesOwner()));
    }
    return new Definition("tool", TOOL, tool);
  }

  private static ObjectNode addRule(
      ObjectNode policy, RefundWorkflow workflow, String effect, int above) {
    ObjectNode rule =
        policy.withArrayProperty("rules").addObject().put("id", effect).put("effect", effect);
    rule.putArray("tools").add(workflow.isHttp() ? SimulatedExecutor.HTTP : TOOL);
    return rule.put(
        "when", (workflow.isHttp() ? "arguments.body" : "arguments") + ".amount > " + above);
  }

  private Map<String, StandingGrant> grants(String digest, Instant now) {
    record Scope(String id, String tool, Optional<String> agent, Instant until, Voter by) {}
    Instant later = now.plus(Duration.ofDays(30));
    Stream<Scope> scopes =
        switch (grant) {
          case NONE -> Stream.empty();
          case VALID -> Stream.of(new Scope("valid", TOOL, Optional.empty(), later, Voter.MANAGER));
          case UNFIT ->
              Stream.of(
                  new Scope("other-tool", "other", Optional.empty(), later, Voter.MANAGER),
                  new Scope("other-agent", TOOL, Optional.of("other"), later, Voter.MANAGER),
                  new Scope("expired", TOOL, Optional.empty(), now, Voter.MANAGER),
                  new Scope("caused", TOOL, Optional.empty(), later, Voter.CAUSING_PERSON),
                  new Scope("own", TOOL, Optional.empty(), later, Voter.REQUESTER));
        };
    Map<String, JsonNode> arguments =
        Map.of(
            "order",
            Json.object(),
            "at",
            Json.object(),
            "amount",
            Json.object().put("type", "number").put("maximum", SMALL));
    return scopes.collect(
        Collectors.toMap(
            Scope::id,
            it ->
                new StandingGrant(
                    it.id(),
                    it.tool(),
                    it.agent(),
                    arguments,
                    it.until(),
                    Optional.empty(),
                    it.by().id,
                    false,
                    Optional.of(digest),
                    Optional.empty())));
  }
}
