package shop;

import org.springframework.ai.mcp.annotation.McpMeta;
import org.springframework.ai.mcp.annotation.McpTool;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Offers a method as a tool over MCP. */
@SpringBootApplication
public class BillingService {
  public record Receipt(String order, int cents, String key) {}

  @McpTool(description = "Charges an order.", generateOutputSchema = true)
  public Receipt charge(String order, int cents, McpMeta meta) {
    // Every attempt of one call has the same key. Store it with the charge.
    String key = (String) meta.get("io.signalbox/idempotencyKey");
    System.out.println("Charged order " + order);
    return new Receipt(order, cents, key);
  }

  public static void main(String[] args) {
    SpringApplication.run(BillingService.class, args);
  }
}
