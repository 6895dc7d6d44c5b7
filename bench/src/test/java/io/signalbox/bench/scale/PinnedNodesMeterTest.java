package io.signalbox.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.scale.PinnedCluster.NodeWork;
import java.util.List;
import org.junit.jupiter.api.Test;

class PinnedNodesMeterTest {
  private static final NodeWork ELECTED = new NodeWork(130, 7, 10);
  private static final NodeWork SECOND = new NodeWork(100, 9, 10);

  @Test
  void twoNodesCountAsTheyWereMeasuredWithoutTheirCompilers() {
    assertThat(PinnedNodesMeter.compiledMillis(List.of(ELECTED, SECOND))).isEqualTo(230);
  }

  @Test
  void furtherNodesCountLikeTheSecondByTheirModelCalls() {
    var nodes = List.of(ELECTED, SECOND, new NodeWork(900, 0, 5), new NodeWork(900, 0, 20));
    assertThat(PinnedNodesMeter.compiledMillis(nodes)).isEqualTo(130 + 100 + 50 + 200);
  }
}
