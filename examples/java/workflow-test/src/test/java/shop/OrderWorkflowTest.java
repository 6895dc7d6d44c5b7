package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.signalbox.client.Approval.Decision;
import io.signalbox.client.junit.SignalboxExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrderWorkflowTest {
  @RegisterExtension static final SignalboxExtension gateway = new SignalboxExtension();

  record Order(String id, int cents) {}

  private final AtomicInteger charges = new AtomicInteger();

  String charge(Order order) {
    charges.incrementAndGet();
    return "receipt-" + order.id();
  }

  @Test
  void chargesOnceThroughACrash() throws Exception {
    gateway.tool("billing.charge", Order.class, this::charge);
    var client = gateway.client();
    client.deploy(Files.readString(Path.of("order.yaml")));
    var run = client.start("shop/order", new Order("4711", 2500));
    var approval = run.awaitApproval(Duration.ofMinutes(1));

    gateway.crashAndRestart();

    client.decide(approval, Decision.approve("The address is right."));
    assertEquals("receipt-4711: approve", run.result(String.class, Duration.ofMinutes(1)));
    assertEquals(1, charges.get());
  }
}
