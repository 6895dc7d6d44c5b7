package io.signalbox.bench.partitions;

import java.util.List;
import java.util.stream.Collectors;

/** A fault that is injected for a while and then healed. */
sealed interface Fault {
  /** Describes the fault for the progress output. */
  String text();

  /**
   * One direction of traffic between two hosts. A fault on it does not affect the opposite
   * direction.
   */
  record Way(Place from, Place to) {}

  private static String text(List<Way> ways) {
    return ways.stream()
        .map(way -> way.from().text() + "->" + way.to().text())
        .collect(Collectors.joining(" "));
  }

  /** The network drops all packets on these links. */
  record Cut(List<Way> ways) implements Fault {
    public Cut {
      ways = List.copyOf(ways);
    }

    @Override
    public String text() {
      return "cut " + Fault.text(ways);
    }
  }

  /**
   * The network drops this percentage of packets on these links, which delays the rest. TCP
   * retransmits after 0.2 s and doubles the delay each time.
   */
  record Loss(List<Way> ways, int percent) implements Fault {
    public Loss {
      ways = List.copyOf(ways);
    }

    @Override
    public String text() {
      return "lose %d %% of %s".formatted(percent, Fault.text(ways));
    }
  }

  /** SIGKILL; the node is started again when the fault is over. */
  record Kill(Place node) implements Fault {
    @Override
    public String text() {
      return "kill " + node.text();
    }
  }

  /** SIGSTOP, then SIGCONT: the node resumes without knowing that time has passed. */
  record Stop(Place node) implements Fault {
    @Override
    public String text() {
      return "stop " + node.text();
    }
  }

  /** The node's clock jumps, and jumps back. */
  record Jump(Place node, int seconds) implements Fault {
    @Override
    public String text() {
      return "clock of %s %+d s".formatted(node.text(), seconds);
    }
  }

  /** SIGKILL of the database server, which is started again at once and recovers. */
  record KillDatabase() implements Fault {
    @Override
    public String text() {
      return "kill database";
    }
  }
}
