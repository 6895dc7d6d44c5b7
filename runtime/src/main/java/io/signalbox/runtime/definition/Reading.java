package io.signalbox.runtime.definition;

import io.signalbox.protocol.Fault;
import io.signalbox.protocol.definition.Definition;
import java.util.List;

/** The result of reading a definition. */
public sealed interface Reading {
  /** The definition is valid and may be deployed. */
  record Valid(Definition definition) implements Reading {}

  /** The definition is invalid. All validation errors are listed. */
  record Faulty(List<Fault> faults) implements Reading {
    public Faulty {
      faults = List.copyOf(faults);
    }
  }
}
