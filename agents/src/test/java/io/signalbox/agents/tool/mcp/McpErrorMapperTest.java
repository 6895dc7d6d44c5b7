package io.signalbox.agents.tool.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.net.NetworkFailure;
import java.net.ConnectException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class McpErrorMapperTest {
  @Test
  void anUnreachableServerIsNamedWithItsHostAndWithoutSecrets() {
    var transport =
        new McpTransportConfig.Http(
            "https://u:secret@mcp.example:8443/s/secret?key=secret",
            Map.of(),
            Map.of(),
            Optional.empty(),
            Optional.empty());
    var key = McpConnectionKey.ofGateway("default", "files", transport);
    var failure = new NetworkFailure(new ConnectException(), Optional.empty());
    var refused = new RuntimeException(failure.toException(0));
    assertThat(
            ((Outcome.Failed) McpErrorMapper.connectFailure(key, refused, "").outcome()).detail())
        .isEqualTo(
            "MCP server 'files' cannot be reached at mcp.example:8443: it does not accept connections. Check its address, and that it is running.");
  }
}
