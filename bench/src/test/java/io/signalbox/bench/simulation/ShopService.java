package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.OutsideWorld.ServiceAnswer;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A service that charges items, and is often in trouble. It either ignores a key that it has
 * charged, or charges every request and can be probed. It keeps to the timeout of its tool.
 */
final class ShopService {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A request has ended this long before its lease. */
  private static final Duration LEASE_MARGIN = Duration.ofMillis(5_100);

  /** The statuses with which a service or its proxy turns a request away unseen. */
  private static final List<Integer> DECLINES =
      List.of(401, 403, 407, 408, 409, 423, 425, 429, 500, 502, 503, 504);

  /** The keys of each item's charges, one for each charge. */
  final Map<String, List<String>> charges = new TreeMap<>();

  private final Map<String, Integer> requests = new HashMap<>();
  private final EventQueue queue;
  private final OutsideWorld world;
  private final Setup setup;

  /** What happens to a request. */
  enum Trouble {
    DECLINED,
    ERROR_AFTER_CHARGE,
    ANSWER_LOST,
    /** The connection closes, and the charge follows just before the timeout. */
    CHARGED_LATE,
    ANSWERED_LATE
  }

  /**
   * How the service behaves in one history.
   *
   * @param troubles what happens to the first requests for each item
   */
  record Setup(boolean isProbed, List<Trouble> troubles) {
    /** A request that is declined matters most after one that may have taken effect. */
    static Setup of(SplittableRandom random) {
      List<Trouble> troubles = new ArrayList<>();
      for (int left = Math.max(0, random.nextInt(-2, 4)); left > 0; left--) {
        troubles.add(
            !troubles.isEmpty() && random.nextInt(4) > 0
                ? Trouble.DECLINED
                : List.of(Trouble.values()).get(random.nextInt(Trouble.values().length)));
      }
      return new Setup(!troubles.isEmpty() && random.nextBoolean(), troubles);
    }
  }

  ShopService(EventQueue queue, OutsideWorld world, Setup setup) {
    this.queue = queue;
    this.world = world;
    this.setup = setup;
  }

  Definition tool() {
    String url = world.resources().serviceUrl();
    ObjectNode tool = Json.object().put("kind", "http").put("description", "Charges an item.");
    tool.put("risk", "write").put("timeout", TIMEOUT.toString());
    tool.put("onUnknownOutcome", setup.isProbed() ? "probe" : "idempotent");
    tool.putObject("config").put("method", "post").put("url", url);
    if (setup.isProbed()) {
      tool.withObject("/config/probe").put("url", url + "/charges/{idempotencyKey}");
    }
    return new Definition("tool", MistakenWorkflow.TOOL, tool);
  }

  ServiceAnswer answer(Perform call) {
    String item = call.arguments().path("item").asText();
    int number = requests.merge(item, 1, Integer::sum);
    if (number > setup.troubles().size()) {
      charge(item, call.key());
      return new ServiceAnswer(200, receipt(call), Duration.ZERO);
    }
    Trouble trouble = setup.troubles().get(number - 1);
    Duration left = Duration.between(queue.instant(), call.leaseUntil().minus(LEASE_MARGIN));
    queue.count(call.doubted() ? "resent charge " + trouble : "charge " + trouble);
    if (trouble == Trouble.CHARGED_LATE) {
      queue.after(left, () -> charge(item, call.key()));
    } else if (trouble != Trouble.DECLINED) {
      charge(item, call.key());
    }
    JsonNode error = Json.object().put("error", "The shop has a problem.");
    return switch (trouble) {
      case DECLINED ->
          new ServiceAnswer(DECLINES.get(queue.nextInt(DECLINES.size())), error, Duration.ZERO);
      case ERROR_AFTER_CHARGE -> new ServiceAnswer(500, error, partOf(left));
      case ANSWER_LOST, CHARGED_LATE -> new ServiceAnswer(0, error, partOf(left));
      case ANSWERED_LATE -> new ServiceAnswer(200, receipt(call), partOf(left));
    };
  }

  /** A probe tells what it saw when it arrived, however late its answer is. */
  ServiceAnswer probe(Perform call) {
    boolean isFound = charges.values().stream().anyMatch(it -> it.contains(call.key()));
    queue.count(isFound ? "charge found by a probe" : "charge not found by a probe");
    return new ServiceAnswer(isFound ? 200 : 404, receipt(call), partOf(TIMEOUT));
  }

  /** Returns nothing, some or nearly all of this time. */
  private Duration partOf(Duration time) {
    int percent = List.of(0, 60, 99).get(queue.nextInt(3));
    return time.isNegative() ? Duration.ZERO : time.multipliedBy(percent).dividedBy(100);
  }

  private void charge(String item, String key) {
    List<String> keys = charges.computeIfAbsent(item, _ -> new ArrayList<>());
    if (setup.isProbed() || !keys.contains(key)) {
      queue.note(() -> "the shop charges %s under the key %s".formatted(item, key));
      keys.add(key);
      world.recordEffect(key);
    }
  }

  private static JsonNode receipt(Perform call) {
    return Json.object().put("receipt", call.key());
  }
}
