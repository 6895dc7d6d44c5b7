package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/** All built-in functions, by name and arity. */
final class Builtins {
  /** Functions that would make a replay nondeterministic or have no meaning in a run. */
  static final Set<String> REFUSED =
      Set.of(
          "env/0",
          "input/0",
          "inputs/0",
          "debug/0",
          "debug/1",
          "stderr/0",
          "debug_scope/0",
          "input_filename/0",
          "input_line_number/0",
          "halt/0",
          "halt_error/0",
          "halt_error/1",
          "get_search_list/0",
          "modulemeta/0");

  private static final Map<String, Native.Function> NATIVES = natives();
  private static final Map<String, Custom.Maker> CUSTOM = custom();
  private static final Map<String, Ast.Function> DEFINED = defined();
  private static final Map<String, Routine> COMPILED = new ConcurrentHashMap<>();

  private Builtins() {}

  private static Map<String, Native.Function> natives() {
    Map<String, Native.Function> all = new HashMap<>();
    List.of(
            ListFunctions.FUNCTIONS,
            TextFunctions.FUNCTIONS,
            Searching.FUNCTIONS,
            MathFunctions.FUNCTIONS,
            DateFunctions.FUNCTIONS,
            RegexFunctions.FUNCTIONS)
        .forEach(all::putAll);
    all.put("builtins/0", (_, _, _) -> names());
    return Map.copyOf(all);
  }

  private static Map<String, Custom.Maker> custom() {
    Map<String, Custom.Maker> all = new HashMap<>();
    List.of(
            Taking.FUNCTIONS,
            Looping.FUNCTIONS,
            Sorting.FUNCTIONS,
            Selecting.FUNCTIONS,
            RegexFunctions.WITH_FILTERS)
        .forEach(all::putAll);
    return Map.copyOf(all);
  }

  private static Map<String, Ast.Function> defined() {
    try (InputStream in = Builtins.class.getResourceAsStream("builtins.jq")) {
      if (in == null) {
        throw new IllegalStateException("The resource builtins.jq is missing from the classpath.");
      }
      Map<String, Ast.Function> all = new HashMap<>();
      for (Ast.Function function :
          Parser.definitions(new String(in.readAllBytes(), StandardCharsets.UTF_8))) {
        all.put(function.name() + "/" + function.parameters().size(), function);
      }
      return Map.copyOf(all);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the filter for a call, or empty if no such function exists. */
  static Optional<Filter> call(String name, List<Filter> arguments, int depth) {
    String key = name + "/" + arguments.size();
    Native.Function function = NATIVES.get(key);
    if (function != null) {
      return Optional.of(new Native(name, function, arguments));
    }
    Custom.Maker maker = CUSTOM.get(key);
    if (maker != null) {
      return Optional.of(maker.of(arguments));
    }
    return DEFINED.containsKey(key)
        ? Optional.of(new Calls.Call(routine(key), depth, arguments))
        : Optional.empty();
  }

  static Optional<Filter> format(String name) {
    return Optional.ofNullable(Formats.FUNCTIONS.get("@" + name))
        .map(function -> new Native("@" + name, function, List.of()));
  }

  /**
   * Compiles a function on first use. A recursive call resolves to the function that is being
   * compiled.
   */
  private static Routine routine(String key) {
    Routine known = COMPILED.get(key);
    if (known != null) {
      return known;
    }
    Ast.Function function = DEFINED.get(key);
    if (function == null) {
      throw new IllegalArgumentException(key);
    }
    Routine routine = new Compiler().function(function, Names.NONE);
    Routine other = COMPILED.putIfAbsent(key, routine);
    return other == null ? routine : other;
  }

  private static JsonNode names() {
    Set<String> names = new TreeSet<>(NATIVES.keySet());
    names.addAll(CUSTOM.keySet());
    names.addAll(DEFINED.keySet());
    var list = Values.list();
    names.stream().filter(name -> !name.startsWith("_")).forEach(list::add);
    return list;
  }
}
