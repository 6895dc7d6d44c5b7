package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * A workflow that charges items and has one mistake, which its version 1.0.1 corrects. It notes
 * each finished item in its context, and ends with a charge that says how many it has noted.
 *
 * @param layers the tasks around the charge, outermost first
 * @param depth the layer that has the mistake; the charge itself is the last
 * @param changesAmount whether the correction also changes the arguments of the charge
 * @param hasEqualItems whether all items are charged with the same arguments
 * @param sparesFirstItems whether a mistaken expression fails only for the second of two items
 */
record MistakenWorkflow(
    List<Layer> layers,
    Mistake mistake,
    int depth,
    boolean hasApproval,
    boolean changesAmount,
    boolean hasEqualItems,
    boolean sparesFirstItems) {

  static final String NAMESPACE = "shop";
  static final String TOOL = "shop-charge";
  static final String CLOSING_ITEM = "closing";

  enum Layer {
    GROUP,
    LOOP,
    MAP,
    FORK,
    RAISING_TRY,
    CHILD
  }

  enum Mistake {
    OUTPUT,
    EXPORT,
    SCHEMA,
    NEXT_TASK,
    TIMEOUT
  }

  static MistakenWorkflow of(SplittableRandom random) {
    List<Layer> layers =
        random
            .ints(Math.min(2, random.nextInt(5)), 0, Layer.values().length)
            .mapToObj(it -> Layer.values()[it])
            .toList();
    return new MistakenWorkflow(
        layers,
        Mistake.values()[random.nextInt(Mistake.values().length)],
        random.nextInt(layers.size() + 1),
        random.nextInt(4) == 0,
        random.nextInt(4) == 0,
        random.nextInt(3) == 0,
        random.nextBoolean());
  }

  /** Returns the number of charges that a run makes, with its closing one. */
  int charges() {
    return countItems(layers.size()) + 1;
  }

  /** Returns how many of them name this item. */
  int chargesOf(String item) {
    return hasEqualItems && !item.equals(CLOSING_ITEM) ? countItems(layers.size()) : 1;
  }

  /** Returns the number of items that the closing charge must have noted. */
  int notes() {
    return countItems(notedDepth());
  }

  /** A child has a context of its own, so its parent notes the child as one item. */
  private int notedDepth() {
    return layers.contains(Layer.CHILD) ? layers.indexOf(Layer.CHILD) : layers.size();
  }

  private int countItems(int outerLayers) {
    Set<Layer> splitting = Set.of(Layer.LOOP, Layer.MAP, Layer.FORK);
    return 1 << layers.stream().limit(outerLayers).filter(splitting::contains).count();
  }

  /** Returns the pointer of the outermost layer. */
  String outerTask() {
    return "/do/%d/task0".formatted(hasApproval ? 1 : 0);
  }

  /** Returns the pointer of the task that has the raising try in the corrected child, if any. */
  Optional<String> childTry() {
    return Optional.of("/do/1/task1")
        .filter(_ -> layers.equals(List.of(Layer.CHILD, Layer.RAISING_TRY)));
  }

  /** Returns the definitions of the children, followed by that of the workflow "order". */
  List<Definition> definitions(boolean isCorrected) {
    var version = new Version(this, isCorrected, new ArrayList<>());
    ArrayNode tasks = version.tasks(0, "$workflow.input.item");
    charge(tasks.addObject().putObject("close"), CLOSING_ITEM, 5)
        .put("noted", "${ $context | length }");
    if (hasApproval) {
      tasks
          .insertObject(0)
          .putObject("ask")
          .put("call", "approval")
          .putObject("with")
          .put("title", "Charge?")
          .putArray("approvers")
          .add("role:admin");
    }
    version.define("order", tasks);
    return version.definitions();
  }

  /** Makes the task a charge, and returns its arguments. */
  private static ObjectNode charge(ObjectNode task, String item, int amount) {
    task.put("call", "tool").putObject("with").put("tool", TOOL);
    return task.withObject("/with/arguments").put("item", item).put("amount", amount);
  }

  private record Version(MistakenWorkflow flow, boolean isCorrected, List<Definition> definitions) {

    /** Returns the tasks of a layer. {@code item} is the expression that names their item. */
    ArrayNode tasks(int depth, String item) {
      ArrayNode tasks = work(depth, item);
      if (depth == flow.notedDepth()) {
        ObjectNode note = tasks.addObject().putObject("note");
        note.putObject("set").put("a", 1);
        note.putObject("export").put("as", "${ $context + {(%s): true} }".formatted(item));
      }
      return tasks;
    }

    private ArrayNode work(int depth, String item) {
      ArrayNode tasks = Json.object().arrayNode();
      ObjectNode task = tasks.addObject().putObject("task" + depth);
      ObjectNode work = layer(depth, item);
      if (depth != flow.depth()) {
        task.setAll(work);
        return tasks;
      }
      String isRight =
          !isCorrected && flow.sparesFirstItems()
              ? "(%s | endswith(\"a\"))".formatted(item)
              : String.valueOf(isCorrected);
      String expression = "${ if %s then $context else {} + 1 end }".formatted(isRight);
      switch (flow.mistake()) {
        case OUTPUT -> work.putObject("output").put("as", expression);
        case EXPORT -> work.putObject("export").put("as", expression);
        case SCHEMA ->
            work.withObject("/output/schema/document")
                .put(isCorrected ? "title" : "type", "boolean");
        case NEXT_TASK -> tasks.addObject().withObject("/next/set").put("a", expression);
        case TIMEOUT -> {
          task.putObject("timeout").put("after", isCorrected ? "P1D" : "PT1S");
          task.withArrayProperty("do").addObject().set("work", work);
          task.withArrayProperty("do").addObject().putObject("rest").put("wait", "PT2S");
          return tasks;
        }
      }
      task.setAll(work);
      return tasks;
    }

    private ObjectNode layer(int depth, String item) {
      ObjectNode task = Json.object();
      if (depth == flow.layers().size()) {
        charge(
            task,
            flow.hasEqualItems() ? "equal" : "${ " + item + " }",
            isCorrected && flow.changesAmount() ? 6 : 5);
        return task;
      }
      String each = "item" + depth;
      String items = "${ [\"a\", \"b\"] }";
      switch (flow.layers().get(depth)) {
        case GROUP -> task.set("do", tasks(depth + 1, item));
        case LOOP -> {
          task.putObject("for").put("in", items).put("each", each);
          task.set("do", tasks(depth + 1, item + " + $" + each));
        }
        case MAP ->
            task.put("call", "map")
                .putObject("with")
                .put("in", items)
                .put("each", each)
                .set("do", tasks(depth + 1, item + " + $" + each));
        case FORK -> {
          for (String branch : List.of("a", "b")) {
            task.withArray("/fork/branches")
                .addObject()
                .putObject(branch)
                .set("do", tasks(depth + 1, item + " + \"" + branch + "\""));
          }
        }
        case RAISING_TRY -> {
          task.set("try", tasks(depth + 1, item));
          task.withArray("/catch/do")
              .addObject()
              .withObject("/fail/raise/error")
              .put("type", "https://shop.example/failed")
              .put("status", 502);
        }
        case CHILD -> {
          ArrayNode tasks = tasks(depth + 1, "$workflow.input.item");
          if (isCorrected) {
            // No migration checks a child, so its tasks may move.
            tasks.insertObject(0).withObject("/added/set").put("a", 1);
          }
          define("child" + depth, tasks);
          task.putObject("run").set("workflow", reference("child" + depth));
          task.withObject("/run/workflow/input").put("item", "${ " + item + " }");
        }
      }
      return task;
    }

    void define(String name, ArrayNode tasks) {
      ObjectNode source = Json.object().set("document", reference(name).put("dsl", "1.0.3"));
      definitions.add(new Definition("workflow", name, source.set("do", tasks)));
    }

    private ObjectNode reference(String name) {
      return Json.object()
          .put("namespace", NAMESPACE)
          .put("name", name)
          .put("version", isCorrected ? "1.0.1" : "1.0.0");
    }
  }
}
