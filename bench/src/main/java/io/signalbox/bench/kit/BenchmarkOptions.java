package io.signalbox.bench.kit;

import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A benchmark's command line: {@code --quick}, {@code --json}, its own flags and {@code --name
 * value} options.
 */
public record BenchmarkOptions(boolean quick, boolean json, Map<String, String> values) {
  public BenchmarkOptions {
    values = Map.copyOf(values);
  }

  /** Parses the arguments and rejects unknown options. */
  public static BenchmarkOptions parse(
      List<String> arguments, Set<String> valueOptions, Set<String> flags) {
    boolean quick = false;
    boolean json = false;
    Map<String, String> values = new HashMap<>();
    for (Iterator<String> it = arguments.iterator(); it.hasNext(); ) {
      String argument = it.next();
      switch (argument) {
        case "--quick" -> quick = true;
        case "--json" -> json = true;
        default -> {
          String name = argument.startsWith("--") ? argument.substring(2) : "";
          if (flags.contains(name)) {
            values.put(name, "");
          } else if (valueOptions.contains(name) && it.hasNext()) {
            values.put(name, it.next());
          } else {
            throw new BenchmarkUsageException(
                "There is no option '"
                    + argument
                    + "'. The options are --quick, --json and "
                    + Stream.concat(valueOptions.stream(), flags.stream()).sorted().toList()
                    + ".");
          }
        }
      }
    }
    return new BenchmarkOptions(quick, json, values);
  }

  public boolean flag(String name) {
    return values.containsKey(name);
  }

  public Optional<String> text(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** Returns the comma-separated values of an option, or all known values if it is absent. */
  public List<String> someOf(String name, List<String> known) {
    List<String> chosen = text(name).map(it -> List.of(it.split(",", -1))).orElse(known);
    if (!known.containsAll(chosen)) {
      throw new BenchmarkUsageException(
          "--%s takes some of %s, not '%s'."
              .formatted(name, String.join(",", known), String.join(",", chosen)));
    }
    return chosen;
  }

  /** Returns an integer option that has a minimum, or the default if it is absent. */
  public int atLeast(int minimum, String name, int defaultValue) {
    int value = number(name, defaultValue);
    if (value < minimum) {
      throw new BenchmarkUsageException(
          "--" + name + " must be at least " + minimum + ", but is " + value + ".");
    }
    return value;
  }

  /** Returns an integer option, or the default if it is absent. */
  public int number(String name, int defaultValue) {
    try {
      return text(name).map(Integer::parseInt).orElse(defaultValue);
    } catch (NumberFormatException e) {
      throw new BenchmarkUsageException(
          "--" + name + " takes a number, not '" + values.get(name) + "'.");
    }
  }
}
