package io.signalbox.runtime.wake;

import io.signalbox.runtime.view.ViewSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/** The state of a sweep over all active entities. Each step is one small transaction. */
sealed interface Sweep {
  /** The pings that a step found, and the next state if the sweep continues. */
  record Step(List<Ping> pings, Optional<Sweep> next) {
    public Step {
      pings = List.copyOf(pings);
    }
  }

  /** Executes the next step. */
  Step step(Connection connection, WakeRows rows, ViewSettings.Waker settings) throws SQLException;

  /** Records the point up to which the wake-up table must be complete. */
  record Begin() implements Sweep {
    @Override
    public Step step(Connection connection, WakeRows rows, ViewSettings.Waker settings)
        throws SQLException {
      long looks = settings.sweepPatience().dividedBy(settings.sweepPace());
      return new CatchUp(rows.mark(connection), looks).step(connection, rows, settings);
    }
  }

  /** Waits a limited time for the views to reach that point. */
  record CatchUp(String mark, long looks) implements Sweep {
    @Override
    public Step step(Connection connection, WakeRows rows, ViewSettings.Waker settings)
        throws SQLException {
      if (looks <= 0 || rows.caughtUp(connection, mark)) {
        return new Through(WakeRows.Place.START).step(connection, rows, settings);
      }
      return new Step(List.of(), Optional.of(new CatchUp(mark, looks - 1)));
    }
  }

  /** Scans the rows in batches. */
  record Through(WakeRows.Place behind) implements Sweep {
    @Override
    public Step step(Connection connection, WakeRows rows, ViewSettings.Waker settings)
        throws SQLException {
      WakeRows.Active active = rows.active(connection, behind);
      return new Step(
          active.pings(),
          active.pings().size() == settings.batch()
              ? Optional.of(new Through(active.last()))
              : Optional.empty());
    }
  }
}
