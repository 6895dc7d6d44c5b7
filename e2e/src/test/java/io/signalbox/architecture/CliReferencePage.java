package io.signalbox.architecture;

import static io.signalbox.architecture.GeneratedPages.markdown;
import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Writes the help of all commands as Markdown, and gives shared options only once. */
final class CliReferencePage {
  /** Fewer shared options than these are easier to read in place than behind a link. */
  private static final int MIN_SHARED = 3;

  private final StringBuilder page = new StringBuilder();
  private final Map<String, List<Argument>> optionsByCommand = new LinkedHashMap<>();
  private final List<Argument> clientOptions;

  /** The current noun's latest explanation of each argument, which later verbs do not repeat. */
  private final Map<String, Argument> explained = new HashMap<>();

  private CliReferencePage(CommandSpec client) {
    clientOptions = options(client);
  }

  /** Returns the sections of the root's commands, after the options that the client has. */
  static String of(CommandLine root, CommandSpec client) {
    var writer = new CliReferencePage(client);
    writer.page.append("\nCommands that call the [HTTP API](api.md) take these options.");
    writer.page.append(" Only those that print pages take `--limit` and `--cursor`.\n");
    writer.writeList(writer.clientOptions);
    root.getSubcommands().forEach((name, noun) -> writer.write(name, noun.getCommandSpec()));
    return writer.page.toString();
  }

  private void write(String name, CommandSpec command) {
    boolean isNoun = !name.contains(" ");
    if (isNoun) {
      explained.clear();
    }
    page.append(isNoun ? "\n## " : "\n### ").append(name).append("\n\n");
    var help = command.usageMessage();
    String[] text = help.description().length > 0 ? help.description() : help.header();
    page.append(markdown(String.join(" ", text))).append("\n");

    List<Argument> options = options(command);
    if (command.optionsMap().containsKey("--url")) {
      options = options.stream().filter(it -> !clientOptions.contains(it)).toList();
    }
    var arguments = new ArrayList<Argument>();
    command.positionalParameters().forEach(it -> arguments.add(Argument.of(it)));
    options = linkShared(options);
    arguments.addAll(options);
    writeList(arguments);
    optionsByCommand.put(name, options);
    command.subcommands().forEach((verb, it) -> write(name + " " + verb, it.getCommandSpec()));
  }

  /** Replaces the options that an earlier command describes with a link to that command. */
  private List<Argument> linkShared(List<Argument> options) {
    for (var earlier : optionsByCommand.entrySet()) {
      List<Argument> shared = options.stream().filter(earlier.getValue()::contains).toList();
      if (shared.size() >= MIN_SHARED) {
        String names = shared.stream().map(Argument::name).collect(joining("`, `"));
        String link =
            "As for [%s](#%s).".formatted(earlier.getKey(), earlier.getKey().replace(' ', '-'));
        var own = options.stream().filter(it -> !shared.contains(it));
        return Stream.concat(own, Stream.of(new Argument(names, "", link))).toList();
      }
    }
    return options;
  }

  private void writeList(List<Argument> arguments) {
    page.append(arguments.isEmpty() ? "" : "\n");
    for (Argument it : arguments) {
      boolean isRepeated = it.equals(explained.put(it.name, it));
      page.append("- `%s%s`%s\n".formatted(it.name, it.value, isRepeated ? "" : ": " + it.text));
    }
  }

  private static List<Argument> options(CommandSpec command) {
    return command.options().stream()
        .filter(it -> !it.hidden() && !it.usageHelp() && !it.versionHelp())
        .map(Argument::of)
        .toList();
  }

  private record Argument(String name, String value, String text) {
    static Argument of(PositionalParamSpec parameter) {
      String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
      String name = parameter.arity().min() == 0 ? "[" + label + "]" : label;
      return new Argument(name, "", describe(parameter));
    }

    static Argument of(OptionSpec option) {
      String value = option.paramLabel();
      if (option.isMultiValue()) {
        value += option.splitRegex() + "...";
      }
      value = option.arity().min() == 0 ? " [" + value + "]" : " " + value;
      return new Argument(
          String.join(", ", option.names()),
          option.arity().max() == 0 ? "" : value,
          (option.required() && option.group() == null ? "Required. " : "") + describe(option));
    }

    private static String describe(ArgSpec argument) {
      return markdown(String.join(" ", argument.description()));
    }
  }
}
