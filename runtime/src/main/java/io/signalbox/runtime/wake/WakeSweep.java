package io.signalbox.runtime.wake;

import io.signalbox.runtime.view.ViewSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The state of a sweep over all active entities. Each step is one small transaction. */
sealed interface WakeSweep {
  /** The pings that a step found, and the next state if the sweep continues. */
  record Step(List<WakePing> pings, Optional<WakeSweep> next) {
    public Step {
      pings = List.copyOf(pings);
    }
  }

  /** Executes the next step. */
  Step step(Connection connection, WakeTableReader rows, ViewSettings.WakerSettings settings)
      throws SQLException;

  /** Records the point up to which the wake-up table must be complete. */
  record Begin() implements WakeSweep {
    @Override
    public Step step(
        Connection connection, WakeTableReader rows, ViewSettings.WakerSettings settings)
        throws SQLException {
      long remainingChecks = settings.sweepTimeout().dividedBy(settings.sweepInterval());
      return new CatchUp(rows.currentMark(connection), remainingChecks)
          .step(connection, rows, settings);
    }
  }

  /** Waits a limited time for the views to reach that point. */
  record CatchUp(String mark, long looks) implements WakeSweep {
    @Override
    public Step step(
        Connection connection, WakeTableReader rows, ViewSettings.WakerSettings settings)
        throws SQLException {
      if (looks <= 0 || rows.caughtUp(connection, mark)) {
        return new Scan(WakeTableReader.Position.START).step(connection, rows, settings);
      }
      return new Step(List.of(), Optional.of(new CatchUp(mark, looks - 1)));
    }
  }

  /** Scans the rows in batches. */
  record Scan(WakeTableReader.Position behind) implements WakeSweep {
    @Override
    public Step step(
        Connection connection, WakeTableReader rows, ViewSettings.WakerSettings settings)
        throws SQLException {
      WakeTableReader.Active active = rows.active(connection, behind);
      return new Step(
          active.readPings(),
          active.readPings().size() == settings.batch()
              ? Optional.of(new Scan(active.last()))
              : Optional.empty());
    }
  }
}
