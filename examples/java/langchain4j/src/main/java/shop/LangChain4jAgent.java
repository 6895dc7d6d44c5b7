package shop;

import dev.langchain4j.mcp.McpToolProvider;
import dev.langchain4j.mcp.client.DefaultMcpClient;
import dev.langchain4j.mcp.client.transport.http.StreamableHttpMcpTransport;
import dev.langchain4j.model.openai.OpenAiChatModel;
import dev.langchain4j.service.AiServices;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** A LangChain4j agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY. */
public class LangChain4jAgent {
  interface Support {
    String handle(String task);
  }

  public static void main(String[] args) {
    // A new value tells the gateway that the work has started again.
    String process = UUID.randomUUID().toString();
    var headers =
        Map.of("Authorization", "Bearer " + System.getenv("KEY"), "Signalbox-Process", process);
    // The gateway holds a model request for up to 90 minutes while a tool call waits for approval.
    var model =
        OpenAiChatModel.builder()
            .baseUrl(System.getenv("MODEL_URL"))
            .customHeaders(headers)
            .modelName("gpt-4o")
            .timeout(Duration.ofMinutes(95))
            .maxRetries(16)
            .build();
    var transport =
        StreamableHttpMcpTransport.builder()
            .url(System.getenv("TOOLS_URL"))
            .customHeaders(headers)
            .build();
    try (var client = DefaultMcpClient.builder().transport(transport).build()) {
      var tools = McpToolProvider.builder().mcpClients(client).failIfOneServerFails(true).build();
      Support agent =
          AiServices.builder(Support.class).chatModel(model).toolProvider(tools).build();
      System.out.println(agent.handle(System.getenv("TASK")));
    }
  }
}
