package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A workflow that charges items one after another, and always ends early. Each charge has a
 * compensation of two refunds, which get its amount and its receipt in different ways.
 *
 * @param asking the item whose charge needs an approval, or none if empty
 * @param isWrapped whether the card's compensation is on a task that encloses the charge
 * @param isHandled whether a handler around everything compensates, and then raises an error
 */
record BookingWorkflow(
    Ending ending, String asking, Seats seats, boolean isWrapped, boolean isHandled) {
  static final String REFUND = "shop-refund";

  /** The items in the order of their charges. */
  static final List<String> ITEMS = List.of("room", "aisle", "window", "card", "tip");

  static final List<String> UNDO_STEPS = List.of("money", "ledger");
  private static final int AMOUNT = 500;

  /** What happens during the charge of the card. */
  enum Ending {
    NOTHING,
    TIMEOUT,
    TIMEOUT_AND_RETRY,
    TIMEOUT_AND_HANDLER,
    TIMEOUT_AND_TIP,
    FAILING_BRANCH,
    LOST_RACE
  }

  /** Whether a loop charges two seats, and whether its handler gives the second one back. */
  enum Seats {
    NONE,
    KEPT,
    SECOND_RETURNED
  }

  static BookingWorkflow of(SplittableRandom random) {
    return new BookingWorkflow(
        Ending.values()[random.nextInt(Ending.values().length)],
        List.of("", "room", "card", "card").get(random.nextInt(4)),
        random.nextBoolean() ? Seats.NONE : Seats.values()[random.nextInt(1, 3)],
        random.nextInt(4) == 0,
        random.nextInt(4) == 0);
  }

  ObjectNode toJson(String name) {
    ObjectNode workflow = Json.object();
    workflow
        .putObject("document")
        .put("dsl", "1.0.3")
        .put("namespace", MistakenWorkflow.NAMESPACE)
        .put("name", name)
        .put("version", "1.0.0");
    ArrayNode tasks = workflow.putArray("do");
    if (isHandled) {
      ObjectNode all = tasks.addObject().putObject("all");
      addTasks(all.putArray("try"));
      compensate(all);
      failAfter(all.withArray("/catch/do"), "PT0.01S");
    } else {
      addTasks(tasks);
    }
    return workflow;
  }

  private void addTasks(ArrayNode tasks) {
    charge(tasks, "room", "\"room\"");
    if (seats != Seats.NONE) {
      ObjectNode loop = tasks.addObject().putObject("seats");
      loop.putObject("for").put("in", "${ [\"aisle\", \"window\"] }");
      addSeat(loop.putArray("do"));
    }
    // An approver must have the time to edit the charge before it is interrupted.
    String delay = asking.equals("card") ? "PT1S" : "PT0.02S";
    switch (ending) {
      case NOTHING -> chargeCard(tasks);
      case TIMEOUT -> chargeCard(tasks).putObject("timeout").put("after", delay);
      case TIMEOUT_AND_RETRY ->
          tryCard(tasks, delay)
              .withObject("/catch/retry")
              .put("delay", "PT2S")
              .withObject("/limit/attempt")
              .put("count", 2);
      case TIMEOUT_AND_HANDLER -> compensate(tryCard(tasks, delay));
      case TIMEOUT_AND_TIP -> {
        tryCard(tasks, delay).putObject("catch");
        charge(tasks, "tip", "\"tip\"");
      }
      case FAILING_BRANCH -> {
        ArrayNode branches = tasks.addObject().withArray("/both/fork/branches");
        chargeCard(branches);
        failAfter(branches.addObject().withArray("/other/do"), delay);
      }
      case LOST_RACE -> {
        ObjectNode race = tasks.addObject().withObject("/race/fork").put("compete", true);
        chargeCard(race.withArray("/branches"));
        race.withArray("/branches").addObject().putObject("other").put("wait", delay);
      }
    }
    failAfter(tasks, "PT5S");
  }

  private void addSeat(ArrayNode tasks) {
    if (seats == Seats.KEPT) {
      charge(tasks, "seat", "$item");
      return;
    }
    ObjectNode attempt = tasks.addObject().putObject("choose");
    ArrayNode body = attempt.putArray("try");
    charge(body, "seat", "$item");
    ObjectNode taken = body.addObject().putObject("taken").put("if", "${ $item == \"window\" }");
    taken.withObject("/raise/error").put("type", "https://e").put("status", 409);
    compensate(attempt);
  }

  private ObjectNode tryCard(ArrayNode tasks, String timeout) {
    ObjectNode pay = tasks.addObject().putObject("pay");
    chargeCard(pay.putArray("try")).putObject("timeout").put("after", timeout);
    return pay;
  }

  private static void compensate(ObjectNode attempt) {
    attempt.withArray("/catch/do").addObject().putObject("undo").put("call", "compensate");
  }

  private static void failAfter(ArrayNode tasks, String delay) {
    tasks.addObject().putObject("stay").put("wait", delay);
    tasks.addObject().withObject("/fail/raise/error").put("type", "https://e").put("status", 409);
  }

  private ObjectNode chargeCard(ArrayNode tasks) {
    if (!isWrapped) {
      return charge(tasks, "card", "\"card\"");
    }
    ObjectNode outer = tasks.addObject().putObject("wallet");
    call(outer.putArray("do"), "card", "\"card\"");
    outer.putObject("output").put("as", "${ {receipt, sum: .amount} }");
    return undo(outer, "\"card\"", ".sum", ".sum");
  }

  private ObjectNode charge(ArrayNode tasks, String name, String item) {
    return undo(call(tasks, name, item), item, "$compensated.sentArguments.amount", ".amount");
  }

  /** Adds a charge for the item that this expression names. */
  private ObjectNode call(ArrayNode tasks, String name, String item) {
    ObjectNode task = callTool(tasks, name, MistakenWorkflow.TOOL, item);
    task.withObject("/with/arguments").put("amount", AMOUNT);
    if (name.equals(asking)) {
      task.withArray("/with/approval/approvers").add("role:admin");
      task.withArray("/with/approval/editable").add("amount");
    }
    task.putObject("output")
        .put(
            "as",
            "${ {receipt: (.receipt? // null), amount: ($task.editedArguments.amount // %d)} }"
                .formatted(AMOUNT));
    task.putObject("export").put("as", "${ ($context // {}) + {(%s): .receipt} }".formatted(item));
    return task;
  }

  private ObjectNode undo(ObjectNode task, String item, String money, String ledger) {
    ArrayNode steps = task.withArray("/metadata/signalbox/compensate");
    refund(steps, UNDO_STEPS.getFirst(), item, money, ".receipt");
    String booked = "$compensated.output" + ledger;
    // A retry can charge the card twice, and the context has room for only one of the receipts.
    boolean isRetried = ending == Ending.TIMEOUT_AND_RETRY && item.contains("card");
    String receipt = isRetried ? "$compensated.output.receipt" : "$context[%s]".formatted(item);
    refund(steps, UNDO_STEPS.getLast(), item, booked, receipt);
    return task;
  }

  private static void refund(
      ArrayNode steps, String step, String item, String amount, String receipt) {
    callTool(steps, step, REFUND, item)
        .withObject("/with/arguments")
        .put("step", step)
        .put("amount", "${ %s }".formatted(amount))
        .put("receipt", "${ %s }".formatted(receipt));
  }

  private static ObjectNode callTool(ArrayNode tasks, String name, String tool, String item) {
    ObjectNode task = tasks.addObject().putObject(name).put("call", "tool");
    task.putObject("with")
        .put("tool", tool)
        .putObject("arguments")
        .put("booking", "${ $workflow.input.number }")
        .put("item", "${ %s }".formatted(item));
    return task;
  }
}
