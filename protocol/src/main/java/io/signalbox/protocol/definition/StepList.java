package io.signalbox.protocol.definition;

import java.util.List;
import java.util.Optional;

/**
 * A list of steps that run in sequence. {@code pointer} is the location of the list in the
 * definition.
 */
public record StepList(String pointer, List<WorkflowStep> list) {
  public StepList {
    list = List.copyOf(list);
  }

  public Optional<WorkflowStep> findByName(String name) {
    return list.stream().filter(step -> step.name().equals(name)).findFirst();
  }

  /** Returns the step that follows the one at the pointer, in written order. */
  public Optional<WorkflowStep> after(String pointer) {
    for (int i = 0; i < list.size() - 1; i++) {
      if (list.get(i).pointer().equals(pointer)) {
        return Optional.of(list.get(i + 1));
      }
    }
    return Optional.empty();
  }
}
