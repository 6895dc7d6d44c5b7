package io.signalbox.runtime.run.entity;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.blob.Blob;
import io.signalbox.protocol.blob.Claim;
import io.signalbox.protocol.definition.Definition;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.catalog.Definitions;
import io.signalbox.runtime.catalog.Rulebook;
import io.signalbox.runtime.run.Effect;
import io.signalbox.runtime.run.Replay;
import io.signalbox.runtime.run.Stimulus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The commands that a run's entity sends to itself. They never leave the node. */
sealed interface Own extends RunCommand {
  /** Decides on the queued inputs. */
  record Flush() implements Own {}

  /** The definition and the tenant's rules are loaded. */
  record Ready(Definition definition, Rulebook rules) implements Own {}

  record NotReady(Throwable why) implements Own {}

  /**
   * The run's journal was replayed against the target definition of a migration.
   *
   * @param rows the number of rows read
   * @param rounds the number of times that reading continued
   */
  record Checked(Migrate order, Replay replay, long rows, int rounds) implements Own {}

  /** The migration check could not be made. */
  record Unchecked(Migrate order, Throwable why) implements Own {}

  /** The event batches of a fork's source run, or the reason that it cannot be forked. */
  record Copied(
      Fork order, List<Turn> prefix, Optional<Definition> definition, Optional<Refusal> refusal)
      implements Own {}

  /** The blobs that the copied batches refer to. */
  record CopiedWhole(Copied copied, Map<Claim, JsonNode> values) implements Own {}

  /** All rows of a fork. The blobs of its first own row are stored. */
  record Copy(
      Fork order,
      Definition definition,
      List<JournalRow<Turn>> rows,
      List<Fact> facts,
      boolean unfinished,
      Set<Blob> values)
      implements Own {}

  /** The source run could not be read. */
  record Uncopied(Fork order, Throwable why) implements Own {}

  /** An event batch was decided on another thread. */
  record Reached(Turning.Decided decided) implements Own {}

  /** A decision on another thread failed. */
  record Broken(Throwable why) implements Own {}

  /** The blobs that the run needs in order to decide. */
  record Fetched(Map<Claim, JsonNode> values) implements Own {}

  /** The result of storing the blobs of the decided batch. */
  record Stored(Optional<Throwable> failure) implements Own {}

  /** Retries storing the blobs. */
  record StoreAgain() implements Own {}

  /** One of the run's timers is due. */
  record Due() implements Own {}

  /** The runs of this node hold too much memory, and this one is the largest. */
  record Evicted(Stimulus.Overgrown why) implements Own {}

  /** The idle timer fired. */
  record Idle() implements Own {}

  /** Retries an effect that failed. */
  record Again(Effect effect) implements Own {}

  /** Executes an effect, given both with its blobs resolved and as it was journalled. */
  record Act(Effect whole, Effect effect) implements Own {}

  /** The blobs of an effect could not be fetched. */
  record ActLater(Effect effect) implements Own {}

  /** Schedules the retry of an effect after a delay. */
  record AgainLater(String key, Effect effect, Duration pause) implements Own {}

  /** A subscription was stored or refused. */
  record Subscribed(Effect.Subscribe effect, boolean kept) implements Own {}

  /** The result of looking up a child workflow in the catalog. */
  record ChildFound(String key, Optional<Definitions.Named> workflow) implements Own {}

  /** A child run was cancelled or had already ended. */
  record ChildGone(String key, String how) implements Own {}

  /** A reply that requires no action. */
  record Noted() implements Own {}

  /** The shard asks the entity to stop. */
  record Stop() implements Own {}
}
