package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A workflow that refunds orders, and its corrected version. Its task "prepare" names the order and
 * a surcharge, to which the task "pay" adds the version's amount.
 *
 * @param terms the terms of the approval that the workflow itself asks for, if its sender has one
 * @param recovery the tool's {@code onUnknownOutcome}
 */
record RefundWorkflow(
    Sender sender,
    Layer layer,
    Set<Trait> traits,
    Ballot.Terms terms,
    String recovery,
    int amount,
    int correctedAmount) {
  static final String NAME = "refunds";
  static final String FIRST = "1.0.0";
  static final String CORRECTED = "1.0.1";
  static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** These amounts look like the seconds since 1970: long ago, and when a history starts. */
  private static final int PAST = 1_500_000_000;

  private static final int PRESENT = 1_767_225_600;

  /** How the workflow makes the refund. */
  enum Sender {
    TOOL,
    /** A tool call that has its own {@code approval}. */
    APPROVED_TOOL,
    /** A tool call that takes its arguments from the data of an approval task. */
    REVIEWED_TOOL,
    HTTP,
    /** An agent that makes the call in every attempt, whatever it is told about earlier ones. */
    AGENT
  }

  /** The task around the refund. */
  enum Layer {
    GROUP,
    LOOP,
    CHILD,
    /** A try that retries twice. */
    TRY,
    /** Such a try, in which each attempt has another surcharge. */
    CHANGING_TRY,
    CHILD_IN_TRY;

    boolean retries() {
      return this == TRY || this == CHANGING_TRY || this == CHILD_IN_TRY;
    }
  }

  enum Trait {
    /** The first version fails after its refunds. */
    MISTAKE,
    /** The arguments contain the current time. */
    TIMESTAMP,
    TIMEOUT,
    /** The call's own approval lists no editable argument. */
    FIXED_ARGUMENTS,
    /** The items of a loop have equal arguments, and each is a refund of its own. */
    EQUAL_ITEMS,
    /** The tool only reads, so every attempt calls it again. */
    READS,
    /** In the first version, a task fails after each refund. */
    LATE_FAILURE,
    /** That failure starts a compensation of the refund. */
    UNDONE,
    UNDO_FAILS,
    /** The correction reverses the items of a loop, or adds a task at the start of a child. */
    MOVED,
    /** The tool declares the order as the identity of its action. */
    IDENTITY,
    /** An expression yields the approvers of the call's own approval. */
    COMPUTED_APPROVERS,
    /** In the first version, that expression yields nobody. */
    NO_APPROVERS,
    /** A retried agent requests the amount that was last sent. */
    ADOPTS_EDIT
  }

  static RefundWorkflow of(SplittableRandom random) {
    List<Sender> senders =
        List.of(
            Sender.TOOL,
            Sender.TOOL,
            Sender.TOOL,
            Sender.APPROVED_TOOL,
            Sender.APPROVED_TOOL,
            Sender.REVIEWED_TOOL,
            Sender.HTTP,
            Sender.HTTP,
            Sender.AGENT,
            Sender.AGENT);
    Sender sender = senders.get(random.nextInt(senders.size()));
    Set<Trait> traits = EnumSet.allOf(Trait.class);
    traits.removeIf(it -> random.nextInt(it == Trait.MISTAKE ? 2 : 4) > 0);
    if (sender == Sender.AGENT || sender == Sender.REVIEWED_TOOL) {
      traits.remove(Trait.TIMESTAMP);
    }
    if (sender != Sender.TOOL || random.nextBoolean()) {
      traits.remove(Trait.READS);
    }
    Layer layer = Layer.values()[random.nextInt(Layer.values().length)];
    if (sender != Sender.TOOL || layer.retries() || traits.contains(Trait.READS)) {
      traits.removeAll(Set.of(Trait.UNDONE, Trait.IDENTITY));
    }
    if (traits.contains(Trait.UNDONE)) {
      traits.add(Trait.LATE_FAILURE);
    }
    if (traits.contains(Trait.MOVED) || traits.contains(Trait.IDENTITY)) {
      traits.remove(Trait.EQUAL_ITEMS);
    }
    if (sender == Sender.AGENT || sender == Sender.REVIEWED_TOOL) {
      traits.remove(Trait.MOVED);
    }
    int amount =
        List.of(200, 900, 900, PAST, PRESENT)
            .get(random.nextInt(layer == Layer.CHANGING_TRY ? 5 : 3));

    return new RefundWorkflow(
        sender,
        layer,
        traits,
        RefundRules.terms(random),
        List.of("idempotent", "ask", "fail").get(random.nextInt(3)),
        amount,
        List.of(amount, amount, 100, 800).get(random.nextInt(4)));
  }

  boolean isHttp() {
    return sender == Sender.HTTP;
  }

  /** Returns whether the correction changes the amount in the task that sends the refund. */
  boolean correctsOwnCall() {
    return sender != Sender.AGENT && sender != Sender.REVIEWED_TOOL && amount != correctedAmount;
  }

  boolean isReordered() {
    return layer == Layer.LOOP && traits.contains(Trait.MOVED);
  }

  boolean lacksApprovers(String version) {
    return sender == Sender.APPROVED_TOOL
        && version.equals(FIRST)
        && traits.containsAll(Set.of(Trait.COMPUTED_APPROVERS, Trait.NO_APPROVERS));
  }

  /** An amount that looks like the present falls, or rises faster than the clock. */
  private int surchargeStep() {
    return amount != PRESENT ? 1 : terms.isDelegable() ? 40_000 : -1;
  }

  int amountOf(String version) {
    return version.equals(FIRST) || sender == Sender.REVIEWED_TOOL ? amount : correctedAmount;
  }

  /** Returns what a version adds to the amount after the approval task has shown it. */
  int feeOf(String version) {
    return sender == Sender.REVIEWED_TOOL && version.equals(CORRECTED) && amount != correctedAmount
        ? 50
        : 0;
  }

  static ObjectNode schema() {
    ObjectNode schema = Json.object().put("type", "object");
    schema.withObject("/properties/amount").put("type", "number");
    return schema;
  }

  /** Returns the definitions of a version, the workflow {@link #NAME} last. */
  List<Definition> definitions(String version) {
    List<Definition> all = new ArrayList<>();
    ArrayNode tasks = tasks(version);
    ObjectNode outer = Json.object();
    boolean isMoved = traits.contains(Trait.MOVED) && version.equals(CORRECTED);
    switch (layer) {
      case GROUP -> outer.set("do", tasks);
      case LOOP ->
          outer
              .<ObjectNode>set("do", tasks)
              .putObject("for")
              .put("in", isMoved ? "${ [\"b\", \"a\"] }" : "${ [\"a\", \"b\"] }");
      case CHILD, CHILD_IN_TRY -> {
        if (isMoved) {
          tasks.insertObject(0).withObject("/added/set").put("a", 1);
        }
        all.add(define("child", version, tasks));
        (layer == Layer.CHILD
                ? outer
                : retrying(outer).putArray("try").addObject().putObject("child"))
            .putObject("run")
            .set("workflow", reference("child", version));
      }
      case TRY, CHANGING_TRY -> retrying(outer).set("try", tasks);
    }
    if (traits.contains(Trait.MISTAKE)) {
      outer.putObject("output").put("as", failingIf(version.equals(FIRST)));
    }
    if (sender == Sender.AGENT) {
      ObjectNode agent =
          Json.object()
              .put("model", "h/gullible")
              .put("instructions", "Refund the order.")
              .put("owner", Voter.OWNER.id);
      agent.putArray("tools").add(RefundRules.TOOL);
      all.add(new Definition("agent", NAME, agent));
    }
    all.add(
        define(NAME, version, outer.arrayNode().add(Json.object().<JsonNode>set("outer", outer))));
    return all;
  }

  private static String failingIf(boolean fails) {
    return fails ? "${ {} + 1 }" : "${ {} }";
  }

  private static ObjectNode retrying(ObjectNode task) {
    task.withObject("/catch/retry")
        .put("delay", "PT1S")
        .withObject("/limit/attempt")
        .put("count", 2);
    return task;
  }

  private ArrayNode tasks(String version) {
    ArrayNode tasks = Json.object().arrayNode();
    ObjectNode prepare = tasks.addObject().putObject("prepare");
    prepare
        .putObject("set")
        .put("order", layer == Layer.LOOP ? "${ $item }" : "a")
        .put(
            "surcharge",
            layer == Layer.CHANGING_TRY
                ? "${ ($context.surcharge // 0) + (%d) }".formatted(surchargeStep())
                : "${ 0 }");
    prepare.putObject("export").put("as", "${ . }");
    String fields =
        "{order: %s, amount: (.surcharge + %d), at: %s}"
            .formatted(
                traits.contains(Trait.EQUAL_ITEMS) ? "\"a\"" : ".order",
                amountOf(version),
                traits.contains(Trait.TIMESTAMP) ? "(now | tostring)" : "\"today\"");
    String arguments = "${ " + fields + " }";
    ObjectNode pay =
        Json.object().put("call", isHttp() ? "http" : sender == Sender.AGENT ? "agent" : "tool");
    ObjectNode with = pay.putObject("with");
    switch (sender) {
      case TOOL -> with.put("tool", RefundRules.TOOL).put("arguments", arguments);
      case APPROVED_TOOL -> {
        with.put("tool", RefundRules.TOOL).put("arguments", arguments).set("approval", approval());
        if (traits.contains(Trait.COMPUTED_APPROVERS)) {
          with.withObject("/approval")
              .put(
                  "approvers",
                  "${ %s }"
                      .formatted(lacksApprovers(version) ? "[]" : Json.tree(terms.approvers())));
        }
        if (!traits.contains(Trait.FIXED_ARGUMENTS)) {
          with.withArray("/approval/editable").add("amount");
        }
      }
      case REVIEWED_TOOL -> {
        ObjectNode form = schema();
        form.withObject("/properties/order").put("readOnly", true);
        tasks
            .addObject()
            .putObject("review")
            .put("call", "approval")
            .set(
                "with",
                approval().put("onReject", "fail").put("data", arguments).set("schema", form));
        with.put("tool", RefundRules.TOOL)
            .put("arguments", "${ .data | .amount += %d }".formatted(feeOf(version)));
      }
      case HTTP ->
          // With the safe defaults, the tool reserves the writes to its own origin.
          with.put("method", "post")
              .put("endpoint", "http://127.0.0.1:2/refunds")
              .put("body", arguments);
      case AGENT -> with.put("agent", NAME).put("message", "Refund it.").put("data", arguments);
    }
    if (traits.contains(Trait.TIMEOUT)) {
      pay.putObject("timeout").put("after", TIMEOUT.toString());
    }
    if (traits.contains(Trait.UNDONE)) {
      pay.withArray("/metadata/signalbox/compensate")
          .addObject()
          .withObject("/undo/set")
          .put("a", failingIf(traits.contains(Trait.UNDO_FAILS)));
    }
    tasks.addObject().set("pay", pay);
    if (traits.contains(Trait.LATE_FAILURE)) {
      tasks.addObject().withObject("/book/set").put("a", failingIf(version.equals(FIRST)));
    }
    return tasks;
  }

  private ObjectNode approval() {
    ObjectNode approval =
        terms.toOptions().put("title", "Refund?").set("approvers", Json.tree(terms.approvers()));
    if (terms.excludesOwner()) {
      approval.putArray("neverBy").add(Voter.OWNER.id);
    }
    return approval;
  }

  private static Definition define(String name, String version, ArrayNode tasks) {
    ObjectNode source = Json.object().set("document", reference(name, version).put("dsl", "1.0.3"));
    return new Definition("workflow", name, source.set("do", tasks));
  }

  private static ObjectNode reference(String name, String version) {
    return Json.object().put("namespace", NAME).put("name", name).put("version", version);
  }
}
