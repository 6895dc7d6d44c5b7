package shop;

import io.modelcontextprotocol.client.McpClient;
import io.modelcontextprotocol.client.McpSyncClient;
import io.modelcontextprotocol.client.transport.HttpClientStreamableHttpTransport;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.UUID;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.mcp.SyncMcpToolCallbackProvider;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** A Spring AI agent. It reads its endpoints and API key from MODEL_URL, TOOLS_URL and KEY. */
@SpringBootApplication
public class SpringAiAgent {
  /** A new value tells the gateway that the work has started again. */
  private static final String PROCESS = UUID.randomUUID().toString();

  @Bean
  McpSyncClient tools() {
    String url = System.getenv("TOOLS_URL");
    var request =
        HttpRequest.newBuilder()
            .header("Authorization", "Bearer " + System.getenv("KEY"))
            .header("Signalbox-Process", PROCESS);
    var transport =
        HttpClientStreamableHttpTransport.builder(url)
            .endpoint(URI.create(url).getRawPath())
            .requestBuilder(request)
            .build();
    // The gateway holds a tool request for up to 25 seconds.
    return McpClient.sync(transport).requestTimeout(Duration.ofMinutes(1)).build();
  }

  @Bean
  CommandLineRunner work(ChatClient.Builder chat, McpSyncClient tools) {
    var callbacks = SyncMcpToolCallbackProvider.builder().mcpClients(tools).build();
    ChatClient agent = chat.defaultTools(callbacks).build();
    return args -> System.out.println(agent.prompt(System.getenv("TASK")).call().content());
  }

  public static void main(String[] args) {
    System.setProperty("signalbox.process", PROCESS);
    System.exit(SpringApplication.exit(SpringApplication.run(SpringAiAgent.class, args)));
  }
}
