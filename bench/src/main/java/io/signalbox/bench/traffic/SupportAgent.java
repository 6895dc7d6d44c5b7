package io.signalbox.bench.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.conversations.RecordedConversation.Domain;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A shop's support agent, with 6 kB of instructions and 15 tools. Its sizes follow the airline
 * conversations of τ-bench. Every message and result is derived from an order's id, so only the
 * instructions and tools repeat between orders.
 */
public final class SupportAgent {
  /** A customer has this many messages about one order. */
  public static final int TURNS_PER_ORDER = 5;

  /** Every id of an order begins with this. */
  public static final String ORDER_PREFIX = "ORD-";

  /** Every customer's email address ends with this. */
  public static final String MAIL_DOMAIN = "@mail.example";

  private static final String TOOLS =
      """
      get_customer | Returns a customer's profile. | customer_id
      get_order | Returns an order with its items. | order_id
      get_parcel | Returns the stations of an order's parcel. | order_id
      get_invoice | Returns the invoice of an order. | order_id
      get_stock | Returns the stock of a product in the stores. | product_id
      list_stores | Lists the stores of a city. | city
      search_products | Finds products in the catalogue. | query
      search_help | Finds articles of the help centre. | query
      cancel_order | Cancels an order that has not been delivered. | order_id reason
      refund_order | Pays back an amount. | order_id amount reason
      exchange_item | Replaces an item of an order. | order_id item_id product_id
      change_address | Changes the delivery address. | order_id street city postcode
      change_payment | Changes how an order is paid. | order_id payment_id
      send_voucher | Sends a voucher to a customer. | customer_id amount
      transfer_to_staff | Hands the conversation to a person. | summary
      """;

  public static final Domain DOMAIN =
      new Domain(
          "support",
          "You answer the customers of an online shop. Look up an order before you change it, and"
              + " change it only when the customer asks you to.\n\n"
              + new AgentText(1).rules(6_000),
          new AgentText(2).tools(TOOLS, 180));

  private SupportAgent() {}

  /** Whether the tool changes nothing. */
  public static boolean isRead(String tool) {
    return tool.matches("(get|list|search)_.*");
  }

  /** Returns a conversation of ten turns about two orders, which has 20 model calls. */
  public static RecordedConversation conversation(long seed) {
    AgentText text = new AgentText(seed);
    List<Turn> turns = new ArrayList<>(turnsAbout(ORDER_PREFIX + text.code()));
    turns.addAll(turnsAbout(ORDER_PREFIX + text.code()));
    return new RecordedConversation(text.code(), DOMAIN, true, turns);
  }

  /** Returns the turns about an order. Each message names it, and each turn has its own opening. */
  public static List<Turn> turnsAbout(String order) {
    AgentText text = new AgentText(order.hashCode());
    String customer = "C-" + text.code();
    String product = text.fill("~ ~");
    return List.of(
        turn(
            text,
            "Hello, order %s has not arrived. I am customer %s, and my address is %s."
                .formatted(order, customer, mailAddress(customer)),
            List.of(
                call(text, "get_customer", Map.of("customer_id", customer)),
                call(text, "get_order", Map.of("order_id", order)))),
        turn(
            text,
            "Where is the parcel of %s now? %s".formatted(order, text.statements(50)),
            List.of(call(text, "get_parcel", Map.of("order_id", order)))),
        turn(
            text,
            "How long would a refund for %s take? %s".formatted(order, text.statements(50)),
            List.of()),
        new Turn(
            "Instead of %s, do you have a %s in a store near me?".formatted(order, product),
            List.of(
                new Reply("", List.of(call(text, "search_products", Map.of("query", product)))),
                new Reply(
                    "", List.of(call(text, "get_stock", Map.of("product_id", "P-" + text.code())))),
                answer(text))),
        turn(
            text,
            "Please cancel order %s, because it is too late.".formatted(order),
            List.of(call(text, "cancel_order", Map.of("order_id", order, "reason", "too late")))));
  }

  /** Returns what a tool answers, which is about 700 bytes of JSON that repeat its arguments. */
  public static String result(String tool, JsonNode arguments) {
    AgentText text = new AgentText(31L * tool.hashCode() + arguments.hashCode());
    ObjectNode result = arguments.deepCopy();
    if (arguments.has("customer_id")) {
      result.put("email", mailAddress(arguments.path("customer_id").asText()));
      result.put("address", text.fill("# ~ road"));
    }
    for (int i = 0; i < 4; i++) {
      result
          .withArrayProperty("entries")
          .addObject()
          .put("id", "E-" + text.code())
          .put("name", text.fill("~ ~"))
          .put("price", Integer.parseInt(text.fill("#")))
          .put("note", text.statements(60));
    }
    return result.toString();
  }

  private static String mailAddress(String customer) {
    return customer.toLowerCase(Locale.ROOT) + MAIL_DOMAIN;
  }

  private static Turn turn(AgentText text, String message, List<Call> calls) {
    return new Turn(
        message,
        calls.isEmpty() ? List.of(answer(text)) : List.of(new Reply("", calls), answer(text)));
  }

  private static Reply answer(AgentText text) {
    return new Reply(text.statements(270), List.of());
  }

  private static Call call(AgentText text, String tool, Map<String, String> arguments) {
    JsonNode tree = Json.tree(new TreeMap<>(arguments));
    return new Call("call_" + text.code(), tool, tree, result(tool, tree), !isRead(tool));
  }
}
