package io.signalbox.bench.simulation;

import com.google.common.collect.Streams;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A subject that some histories have in addition to their orders, with its steps and its rules. A
 * theme draws from random numbers of its own, so it does not change the other histories.
 */
interface Theme {

  /** The registry. A theme that is listed twice gets twice as many seeds. */
  List<Theme> ALL =
      Stream.concat(
              Stream.<Theme>of(
                  new RepairTheme(),
                  new RejectionTheme(),
                  new RecordTheme(),
                  new AftermathTheme(),
                  new AftermathTheme(),
                  new McpTheme(),
                  new JobTheme(),
                  new EventTheme(),
                  new CausingPersonTheme(),
                  new SteeringTheme(),
                  new PermissionTheme(),
                  new PermissionTheme()),
              Streams.concat(
                  Stream.generate(DecisionTheme::new).limit(9),
                  Stream.of(new StayingChatTheme(), new RelayTheme()),
                  Stream.of(new MovedItemTheme(), new BindingTheme()),
                  Stream.generate(RepairTheme::new).limit(3),
                  Stream.of(new FactTheme(), new PermissionBoundaryTheme(), new TaskTheme()),
                  Stream.of(new CompensationTheme()),
                  Stream.of(new FactTheme(), new FactTheme(), new CrewTheme()),
                  Stream.of(new BindingTheme(), new MovedItemTheme(), new QueueTheme()),
                  Stream.of(new RestoreTheme())))
          .toList();

  /** Returns the history to play, which may keep, change or replace the plain one of its seed. */
  History vary(History base, SplittableRandom random);

  /** Returns whether this theme's player carries out the step. */
  boolean owns(Step.Themed step);

  /** Prepares the cluster for a history that has at least one step of this theme. */
  Player open(SimulatedCluster cluster, OutsideWorld world, History history);

  /** Plays and judges the steps of a theme in one history. Any of them may have been removed. */
  interface Player {

    /** Carries out a step. The history continues after the reply, which must come exactly once. */
    void handle(Step.Themed step, Consumer<Reply> replyTo);

    /**
     * Helps the theme's work to its end. It is called after the faults have stopped, each time that
     * the history looks for unfinished work.
     *
     * @return whether the theme has nothing left to do
     */
    default boolean settle() {
      return true;
    }

    /** Returns the violations of the theme's rules. The general rules are checked as well. */
    List<Violation> check(Evidence evidence);
  }
}
