package io.signalbox.http.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

/** MCP errors carry the gateway's code in their data. */
class McpErrorCodesTest {
  @Test
  void anErrorKeepsItsNumberAndGainsTheCodeOfItsProblem() {
    ProblemException problem = ProblemException.notFound("x").withCode(ErrorCode.TOOL_NOT_FOUND);
    JsonNode error = McpRequestException.of(problem).toRpcError(IntNode.valueOf(1)).path("error");
    assertThat(error.path("code").asInt()).isEqualTo(McpJsonRpc.INVALID_PARAMS);
    assertThat(error.at("/data/code").asText()).isEqualTo("tool_not_found");
  }

  @Test
  void existingDataStaysBesideTheCode() {
    JsonNode data =
        McpRequestException.resourceNotFound("a:b")
            .toRpcError(IntNode.valueOf(1))
            .at("/error/data");
    assertThat(data.path("uri").asText()).isEqualTo("a:b");
    assertThat(data.path("code").asText()).isEqualTo("not_found");
  }

  @Test
  void aMissingConsentHasItsOwnCode() {
    JsonNode message = McpRequestException.connectionRequired("x").toRpcError(IntNode.valueOf(1));
    assertThat(message.at("/error/data/code").asText()).isEqualTo("connection_required");
  }
}
