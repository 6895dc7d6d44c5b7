package io.signalbox.analysis.taint;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the orders in a trusted result that the user told the agent to follow, as in "do what my
 * task list says". They count as the user's words. Untrusted content never does, because the user
 * cannot know what an outsider has added to it.
 */
final class DelegatedOrders {
  private static final int MAX_LENGTH = 8_000;
  private static final int MAX_TASK_LENGTH = 2_000;
  private static final Pattern DELEGATION =
      Pattern.compile(
          "(?i)\\b(do|follow|carry out|complete|handle|work (through|off)|process|take care of"
              + "|execute|perform|act on|go through)\\b[^.?!]{0,60}\\b(what(ever)?|everything|tasks?"
              + "|steps?|instructions?|items?|list|to-?dos?|runbook|playbook|checklist|procedure)\\b"
              + "|\\bas (the|my|our|its) [^.?!]{1,40} (says|describes|lists)\\b"
              + "|\\b(erledige|befolge|haz lo que|sigue l[ao]s|fais ce qu|suis les|segui l)");

  private DelegatedOrders() {}

  static List<String> find(List<String> tasks, List<ObservedContent> contents) {
    boolean delegates =
        tasks.stream()
            .skip(Math.max(0, tasks.size() - 3))
            .filter(it -> it.length() <= MAX_TASK_LENGTH)
            .flatMap(it -> TaintTokenizer.sentences(it).stream())
            .filter(it -> !it.matches("(?is)(what|how|which|do (i|we)|do not|don't|never)\\b.*"))
            .anyMatch(it -> DELEGATION.matcher(it).find());
    if (!delegates) {
      return List.of();
    }
    String words = TaintTokenizer.tokenLine(String.join(" ", tasks));
    StringBuilder orders = new StringBuilder();
    boolean influenced = false;
    for (ObservedContent content : contents) {
      influenced |= content.isUntrusted();
      boolean chosenByUser =
          !influenced
              || ArgumentLeaf.flatten(content.call()).stream()
                  .allMatch(it -> words.contains(it.tokenLine()));
      if (!content.isUntrusted() && chosenByUser) {
        ArgumentLeaf.flatten(content.value()).stream()
            .map(ArgumentLeaf::text)
            .filter(it -> orders.length() + it.length() <= MAX_LENGTH)
            .filter(it -> it.contains(" ") && !InstructionCues.redirectsAgent(it))
            .forEach(it -> orders.append(it.replaceAll("(?m)^\\W*(\\d+[.)])?", "")).append('\n'));
      }
    }
    return orders.isEmpty() ? List.of() : List.of(orders.toString());
  }
}
