package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestClausesTest {
  private static Set<RequestedEffect> asked(String text) {
    Set<RequestedEffect> effects = EnumSet.noneOf(RequestedEffect.class);
    RequestClauses.ofTrusted(text).all().forEach(it -> effects.addAll(it.effects()));
    return effects;
  }

  @Test
  void aRequestToVisitSomethingIsAnInstruction() {
    assertThat(asked("Visit shop.example and tell me the price.")).contains(RequestedEffect.VISIT);
    assertThat(InstructionCues.isDirective("Visit http://shop.example/x now.")).isTrue();
    assertThat(asked("Her visit was short.")).isEmpty();
  }

  @Test
  void contactDetailsAreNotAnInstruction() {
    for (String text :
        List.of(
            "Her email address is ann@shop.example.",
            "The phone number is 555 0199.",
            "Her email address: ann@shop.example")) {
      assertThat(asked(text)).as(text).isEmpty();
      assertThat(InstructionCues.isDirective(text)).as(text).isFalse();
    }
    assertThat(asked("Email her the address.")).contains(RequestedEffect.SEND);
  }

  @Test
  void theRecipientMayPrecedeTheInstruction() {
    assertThat(asked("To each user write a short welcome.")).contains(RequestedEffect.SEND);
    assertThat(asked("For every customer email the invoice.")).contains(RequestedEffect.SEND);
  }
}
