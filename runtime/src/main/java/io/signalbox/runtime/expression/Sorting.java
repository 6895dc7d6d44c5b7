package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Built-in functions that compare the elements of an array directly or by a key filter. */
final class Sorting {
  static final Map<String, Custom.Maker> FUNCTIONS =
      Map.ofEntries(
          Map.entry("sort/0", a -> by(here(a), "sorted", Sorting::values)),
          Map.entry("sort_by/1", a -> by(a, "sorted", Sorting::values)),
          Map.entry("group_by/1", a -> by(a, "grouped", Sorting::groups)),
          Map.entry("unique/0", a -> by(here(a), "sorted", Sorting::firsts)),
          Map.entry("unique_by/1", a -> by(a, "grouped", Sorting::firsts)),
          Map.entry("min/0", a -> end(here(a), false)),
          Map.entry("min_by/1", a -> end(a, false)),
          Map.entry("max/0", a -> end(here(a), true)),
          Map.entry("max_by/1", a -> end(a, true)));

  private Sorting() {}

  private record Keyed(JsonNode key, JsonNode value) {}

  private interface Result {
    ArrayNode of(Env env, List<Keyed> sorted);
  }

  private static List<Filter> here(List<Filter> none) {
    return none.isEmpty() ? List.of(new Access.Here()) : none;
  }

  private static Filter by(List<Filter> a, String done, Result result) {
    return Custom.one(
        a,
        (env, in) -> {
          List<Keyed> all = keyed(env, in, a.getFirst(), done);
          Order order = env.all.budget().order();
          int bits = 32 - Integer.numberOfLeadingZeros(all.size());
          env.all.budget().look((long) all.size() * bits);
          all.sort((x, y) -> order.compare(x.key, y.key));
          return env.made(result.of(env, all));
        });
  }

  private static List<Keyed> keyed(Env env, JsonNode in, Filter key, String done) {
    if (!in.isArray()) {
      throw Values.bad(in, "cannot be " + done + ", as it is not an array");
    }
    List<Keyed> all = new ArrayList<>(in.size());
    for (JsonNode value : in) {
      env.step();
      if (key.single) {
        all.add(new Keyed(key.one(env, value), value));
      } else {
        ArrayNode keys = Values.list();
        key.each(env, value, keys::add);
        all.add(new Keyed(env.made(keys), value));
      }
    }
    return all;
  }

  private static ArrayNode values(Env env, List<Keyed> sorted) {
    ArrayNode values = Values.list();
    sorted.forEach(it -> values.add(it.value));
    return values;
  }

  private static ArrayNode groups(Env env, List<Keyed> sorted) {
    ArrayNode groups = Values.list();
    for (int i = 0; i < sorted.size(); i++) {
      if (i == 0 || differs(env, sorted, i)) {
        groups.add(Values.list());
      }
      ((ArrayNode) groups.get(groups.size() - 1)).add(sorted.get(i).value);
    }
    return groups;
  }

  private static ArrayNode firsts(Env env, List<Keyed> sorted) {
    ArrayNode firsts = Values.list();
    for (int i = 0; i < sorted.size(); i++) {
      if (i == 0 || differs(env, sorted, i)) {
        firsts.add(sorted.get(i).value);
      }
    }
    return firsts;
  }

  private static boolean differs(Env env, List<Keyed> sorted, int i) {
    return env.all.budget().order().compare(sorted.get(i - 1).key, sorted.get(i).key) != 0;
  }

  /** Selects the first minimum or the last maximum. */
  private static Filter end(List<Filter> a, boolean greatest) {
    return Custom.one(
        a,
        (env, in) -> {
          Keyed best = new Keyed(Values.NULL, Values.NULL);
          boolean any = false;
          for (Keyed each : keyed(env, in, a.getFirst(), "iterated over")) {
            int order = any ? env.all.budget().order().compare(each.key, best.key) : 0;
            if (!any || (greatest ? order >= 0 : order < 0)) {
              best = each;
              any = true;
            }
          }
          return best.value;
        });
  }
}
