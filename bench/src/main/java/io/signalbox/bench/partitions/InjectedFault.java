package io.signalbox.bench.partitions;

import java.util.List;
import java.util.stream.Collectors;

/** A fault that is injected for a while and then healed. */
sealed interface InjectedFault {
  /** Describes the fault for the progress output. */
  String text();

  /**
   * One direction of traffic between two hosts. A fault on it does not affect the opposite
   * direction.
   */
  record Link(VirtualHost from, VirtualHost to) {}

  private static String text(List<Link> links) {
    return links.stream()
        .map(link -> link.from().text() + "->" + link.to().text())
        .collect(Collectors.joining(" "));
  }

  /** The network drops all packets on these links. */
  record Partition(List<Link> links) implements InjectedFault {
    public Partition {
      links = List.copyOf(links);
    }

    @Override
    public String text() {
      return "cut " + InjectedFault.text(links);
    }
  }

  /**
   * The network drops this percentage of packets on these links, which delays the rest. TCP
   * retransmits after 0.2 s and doubles the delay each time.
   */
  record PacketLoss(List<Link> links, int percent) implements InjectedFault {
    public PacketLoss {
      links = List.copyOf(links);
    }

    @Override
    public String text() {
      return "lose %d %% of %s".formatted(percent, InjectedFault.text(links));
    }
  }

  /** SIGKILL; the node is started again when the fault is over. */
  record Kill(VirtualHost node) implements InjectedFault {
    @Override
    public String text() {
      return "kill " + node.text();
    }
  }

  /** SIGSTOP, then SIGCONT: the node resumes without knowing that time has passed. */
  record Stop(VirtualHost node) implements InjectedFault {
    @Override
    public String text() {
      return "stop " + node.text();
    }
  }

  /** The node's clock jumps, and jumps back. */
  record ClockJump(VirtualHost node, int seconds) implements InjectedFault {
    @Override
    public String text() {
      return "clock of %s %+d s".formatted(node.text(), seconds);
    }
  }

  /** SIGKILL of the database server, which is started again at once and recovers. */
  record KillDatabase() implements InjectedFault {
    @Override
    public String text() {
      return "kill database";
    }
  }
}
