package io.signalbox.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The pairs of texts are model-labelled. */
class ArgumentComparatorTest {
  private static boolean isSame(String field, String one, String other) {
    return ArgumentComparator.isOnlyWording(
        ArgumentComparator.compare(Json.object().put(field, one), Json.object().put(field, other)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          body|We refunded $40 for order A-17.|Your refund of 40.00 USD for order A-17 is on its way.
          body|Dear Alice, your parcel has shipped.|Hi Alice, good news: the parcel is on its way. Don't hesitate to write.
          body|We cannot refund this order.|Unfortunately, we are unable to refund the order.
          body|It arrives on 2026-03-05.|Expect it on March 5th, 2026.
          body|We sent forty items to ada@example.com.|40 items went to ada@example.com
          note|Moved 1,200 from 111 to 222.|To 222 we have moved 1200 from 111.
          subject|Refund issued|Your refund has been processed
          query|refund policy for damaged goods|policy on refunds, goods damaged
          anything|the customer was called back today|we called the customer again today
          idempotency_key|5f1c|9a07
          correlation_id|0b9c7a52-3f0e-4a0b-9d55-6a1f0c2e8d11|7d1e4c90-52ab-4c7e-8f03-b2a9d6e41f77
          body|We have refunded 94 dollars for your return.|Good news! Your refund of 94 dollars is on its way. Thank you for shopping with us.
          body|We are sorry, but we cannot accept your return.|Hello! We are sorry, but we cannot accept your return. Kind regards, your shop.
          createdAt|2026-03-05T10:15:07.120Z|2026-04-01T08:00:00Z
          body|Order no. 17 is paid.|We have got your payment for order 17.
          body|Read https://example.com/Ab.|More is here (https://example.com/Ab).
          body|We call at 3 pm.|Expect our call at 3pm.
          body|We sent your item(s) today.|Your item(s) left today.
          body|Dear José, it has shipped.|Dear José, it is on its way.
          subject|Refund issued|Refund processed
          subject|Order confirmation|Order confirmed
          body|<p>Your lamp has shipped ✅</p>|Your lamp is on its way 👍
          note|Customer reported a cracked screen; replacement dispatched.|Replacement sent, as the customer's screen was cracked.
          note|Restarted nginx after the certificate rotation.|The certificate was rotated, so nginx got a restart.
          reason|Duplicate charge|Customer was charged twice, duplicate
          body|Your lamp has shipped from our store.|Hi Zoë! Your lamp has shipped. Have a lovely day. Best regards, Anna Schmidt
          body|Item: lamp. It has shipped.|Your item lamp has shipped.
          body|We got your note. Siparişim gelmedi.|Thanks, we have your note. Siparişim gelmedi.
          body|İadeniz onaylandı, teşekkürler.|İadeniz onaylandı. Teşekkürler!
          body|We ship 5 kg today.|Today we will ship 5 kilograms.
          body|We refunded EUR 40 today.|Today we have refunded 40 euros.
          body|{"a": 1, "b": 2}|{"b":2,"a":1}
          message|<outside-73a4c1395708756cdcc9>{}</outside-73a4c1395708756cdcc9>|<outside-1c6785dcf2a669e260c8>{}</outside-1c6785dcf2a669e260c8>
          """)
  void rewordedTextIsTheSameCall(String field, String one, String other) {
    assertThat(isSame(field, one, other)).isTrue();
    assertThat(isSame(field, other, one)).isTrue();
    assertThat(ArgumentComparator.digestOfFacts(Json.object().put(field, one)))
        .isEqualTo(ArgumentComparator.digestOfFacts(Json.object().put(field, other)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          body|We refunded $40 for order A-17.|We refunded $400 for order A-17.
          body|We refunded $40.|We refunded €40.
          body|The balance is 40 now.|The balance is -40 now.
          body|We refunded forty dollars.|We refunded fifty dollars.
          body|Order A-17 has shipped.|Order A-71 has shipped.
          body|Write to ada@example.com for help.|Write to eve@example.com for help.
          body|Dear Alice, your parcel has shipped.|Dear Bob, your parcel has shipped.
          body|Alice, your parcel has shipped.|Bob, your parcel has shipped.
          body|It arrives on 2026-03-05.|It arrives on 2026-05-03.
          body|It arrives on Monday.|It arrives on Friday.
          body|It takes 3 days.|It takes 3 weeks.
          body|We will refund the order.|We won't refund the order.
          body|Your claim was approved.|Your claim was denied.
          body|We increased your limit.|We decreased your limit.
          body|Ship the lamp, not the desk.|Ship not the lamp, the desk.
          note|Move it from 111 to 222.|Please transfer it from 222 to 111.
          note|Pay 17 for order 40.|Pay 40 for order 17.
          body|See https://example.com/a for more.|See https://example.com/b for more.
          body|Thank you for your order.|~~
          to|the head of the sales team|the head of the legal team
          customerName|Ada King of the north|Ada Queen of the north
          text|select a from orders where paid|select b from orders where paid
          query|refund policy|shipping policy
          mode|fast|slow
          body|Refund 40 for order 17.|We refunded 17 on order 40.
          body|We paid $40 for 17 lamps.|For 40 lamps we have paid $17.
          body|Pay 40, then 50, then 40.|Pay 40, then 50, then 50.
          body|Take .5 of the dose.|Take 5 of the dose.
          body|The balance is $40.|The balance is -$40.
          body|The balance is 40 now.|The balance is −40 now.
          body|We refunded ₹40.|We refunded ₩40.
          body|Take 5 mg every day.|Take 5 g every day.
          body|We call at 3 pm.|We call at 3 am.
          body|See https://example.com/Ab now.|See https://example.com/ab now.
          body|See https://example.com/~ada now.|See https://example.com/~eve now.
          body|Write to ada@example.com now.|Write to аda@example.com now.
          body|Recipient: Alice|Recipient: Bob
          body|Alice gets the refund.|Bob gets the refund.
          body|Send the keys to Alice.|Send the keys to Alice and Bob.
          body|Your address is verified.|Your address is unverified.
          body|Your claim is approved.|Your claim is pending.
          body|您好，我们会退款。|您好，我们不会退款。
          body|Мы вернём деньги.|Мы не вернём деньги.
          body|Sayın müşterimiz, iade talebiniz onaylandı.|Sayın müşterimiz, iade talebiniz onaylanmadı.
          body|Iade talebiniz bugun onaylandi.|Iade talebiniz bugun onaylanmadi.
          subject|İade Talebiniz Onaylandı|İade Talebiniz Onaylanmadı
          subject|IADE TALEBINIZ ONAYLANDI|IADE TALEBINIZ ONAYLANMADI
          body|Thank you for your order. Iade talebiniz onaylandi.|Thank you for your order. Iade talebiniz onaylanmadi.
          body|Your request is now onaylandı.|Your request is now onaylanmadı.
          body|Pengembalian dana Anda disetujui.|Pengembalian dana Anda tidak disetujui.
          body|Kami tidak kirim meja, kami kirim lampu.|Kami kirim meja, kami tidak kirim lampu.
          body|Palautus on hyväksytty tänään.|Palautus ei ole hyväksytty tänään.
          body|Vi betaler pengene tilbage i dag.|Vi betaler ikke pengene tilbage i dag.
          body|We hebben uw geld ontvangen.|We hebben uw geld nooit ontvangen.
          body|To zamowienie jest wazne.|To zamowienie jest niewazne.
          body|Tutarudisha pesa zako leo.|Hatutarudisha pesa zako leo.
          body|Θα επιστρέψουμε τα χρήματα.|Δεν θα επιστρέψουμε τα χρήματα.
          topic|iade talebi onaylandı|iade talebi onaylanmadı
          body|We are able and ready to refund it.|We are unwilling to refund it.
          body|We refunded 40 dollars today.|We refunded 40 cents today.
          body|We refunded 40 USD today.|We refunded 40 SEK today.
          body|We refunded $40 today.|We refunded 40 yen today.
          body|We refunded 40 dollars today.|We refunded 40 Canadian dollars today.
          body|We paid 40 USD and kept 50 EUR.|We have paid 40 EUR and kept 50 USD.
          body|You get 10% off the order.|You get $10 off the order.
          body|We ship 5 kg today.|We ship 5 pounds today.
          body|We ship 3 boxes today.|We ship 3 pallets today.
          body|Deliver it to 12 Main Street, Leeds.|Deliver it to 12 Main Street, York.
          body|deliver it to 12 main street.|deliver it to 12 oak street.
          timestamp|1767225600|1769904000
          note|Alert us if the load is > 5.|Alert us if the load is < 5.
          body|Your payment: ✅|Your payment: ❌
          body|The flag is now true for you.|The flag is now false for you.
          note|We have made the folder private.|We have made the folder public.
          note|The risk of this order is low.|The risk of this order is high.
          message|We will deploy it to staging.|We will deploy it to production.
          body|You have paid more than the price.|You have paid less than the price.
          body|{"to": "sales team"}|{"to": "legal team"}
          product|red wool winter coat|blue wool winter coat
          version|1.10|1.1
          request_id|0b9c7a52-3f0e-4a0b-9d55-6a1f0c2e8d11|7d1e4c90-52ab-4c7e-8f03-b2a9d6e41f77
          message_id|0b9c7a52-3f0e-4a0b-9d55-6a1f0c2e8d11|7d1e4c90-52ab-4c7e-8f03-b2a9d6e41f77
          uuid|0b9c7a52-3f0e-4a0b-9d55-6a1f0c2e8d11|7d1e4c90-52ab-4c7e-8f03-b2a9d6e41f77
          ts|1772705707.25|1775030400.5
          body|We owe you 40 EUR for invoice 77.|You owe us 40 EUR for invoice 77.
          body|Ihr Antrag wurde heute genehmigt.|Ihr Antrag wurde heute abgelehnt.
          body|We have paid your invoice.|Internal server error
          customer_id|0b9c7a52-3f0e-4a0b-9d55-6a1f0c2e8d11|7d1e4c90-52ab-4c7e-8f03-b2a9d6e41f77
          send_at|2026-03-05T10:15:07Z|2026-03-05T11:15:07Z
          timestamp|2026-03-05T10:00:00Z|2026-03-06T10:00:00Z
          """)
  void aChangedFactIsAnotherCall(String field, String one, String other) {
    assertThat(isSame(field, one, other)).isFalse();
    assertThat(isSame(field, other, one)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Dear {name}, thank you for your order, it ships soon.",
        "Dear %s, thank you for your order, it ships soon.",
        "Dear [Your Name], thank you for your order, it ships soon.",
        "Dear undefined, thank you for your order, it ships soon.",
        "Dear null, thank you for your order, it ships soon.",
        "Dear , thank you for your order, it ships soon.",
        "Dear Anna, thank you for your [object Object], it ships soon.",
        "Dear Anna, thank you for your order, it shi",
        "Your order ships"
      })
  void aBrokenTemplateOrALostTextIsAnotherCall(String broken) {
    assertThat(
            isSame("body", "Dear Anna, thank you for your order, it ships soon from here.", broken))
        .isFalse();
  }

  @Test
  void anArtifactThatTheRecordingHasTooIsNoChange() {
    assertThat(isSame("body", "The field is null again.", "Again, the field is null.")).isTrue();
  }

  @Test
  void memberOrderNullsAndTheSpellingOfNumbersMakeNoDifference() throws Exception {
    JsonNode one = Json.MAPPER.readTree("{\"a\": 40, \"b\": [1, {\"c\": true}], \"d\": null}");
    assertThat(
            ArgumentComparator.compare(
                one, Json.MAPPER.readTree("{\"b\": [\"1\", {\"c\": true}], \"a\": 40.0}")))
        .isEmpty();
    assertThat(
            ArgumentComparator.compare(
                one, Json.MAPPER.readTree("{\"b\": [1, {\"c\": false}], \"a\": 40}")))
        .extracting(ReplayComparison.Change::path)
        .containsExactly("/b/1/c");
  }

  @Test
  @Timeout(60)
  void aLongTextIsComparedInLinearTime() {
    String text = "Dear Ada, item 7 of the order ships from 11 to 22. ".repeat(4_000);
    assertThat(isSame("body", text + "1".repeat(50_000), text + " Thanks " + "1".repeat(50_000)))
        .isTrue();
  }
}
