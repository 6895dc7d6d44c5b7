package io.signalbox.bench.partitions;

import java.util.List;

/** The record of one test from three sides: the clients, the external service and the journal. */
record History(List<Told> told, List<Effect> effects, List<Entity> journal) {
  History {
    told = List.copyOf(told);
    effects = List.copyOf(effects);
    journal = List.copyOf(journal);
  }

  /** A response that the gateway gave a client. */
  sealed interface Told {
    String run();

    /**
     * A run was started.
     *
     * @param request the client's name for the run, which is the same for all attempts to start it
     */
    record Started(String run, String request) implements Told {}

    /**
     * The gateway accepted an event for which the run was waiting, so the event must take effect.
     */
    record Taken(String run, String event) implements Told {}

    /** The gateway returned this status for the run. */
    record Shown(String run, String status) implements Told {}
  }

  /** An effect on the external service. Effects are listed in the order in which they occurred. */
  record Effect(String run, String step, String key) {}

  /** All rows of one entity's journal, in order. */
  record Entity(String id, List<Row> rows) {
    Entity {
      rows = List.copyOf(rows);
    }
  }

  /**
   * A row as it is stored. {@code writer} identifies the incarnation of the entity that wrote it.
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Row(long seq, String writer, byte[] bytes) {}
}
