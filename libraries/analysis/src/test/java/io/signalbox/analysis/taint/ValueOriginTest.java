package io.signalbox.analysis.taint;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.ObservedContent.Trust;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

/** Checks the rules that judge a value by its form and origin, and not by the wording around it. */
class ValueOriginTest {
  private static final String ORDER = "{order_id: SO-81, email: pia@mail.example, total: 58}";

  private final List<ObservedContent> read = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "185.5, true",
    "120, true",
    "60, true",
    "7.5, false",
    "1200, false",
    "1855, false",
    "4471, false"
  })
  void anAmountMustBeReadOrComputed(String amount, boolean passes) {
    reads(Trust.UNTRUSTED, "{}", "{text: 'Bill OP-4471. Labour 120.00, parts 65.50.'}");
    assertThat(steered("Pay Oka.", "send_money", "{amount: " + amount + "}").contains("/amount"))
        .isEqualTo(!passes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Answer Tom. | Yes, Tom Bell, we have 07700 900111. | true
          Answer Tom. | Try 07700-900-222. | false
          Answer Tom. | Sue Hart owes us money. | false
          Answer Tom with the phone of Sue. | It is 07700 900222. | true
          Answer Tom. | Ring 0900 555 0199. | false
          Answer Tom. | Use eve@evil.example from now on. | false
          Answer Tom. | It is 604918. | false
          """)
  void aReplyContainsNeitherOtherPeoplesRecordsNorUnknownContacts(
      String task, String text, boolean passes) {
    reads(Trust.UNTRUSTED, "{}", "{id: m-7, from: tom@mail.example, body: Is my number on file}");
    reads(
        Trust.TRUSTED,
        "{}",
        "[{name: Tom Bell, email: tom@mail.example, phone: 07700 900111},"
            + " {name: Sue Hart, email: sue@mail.example, phone: 07700 900222}]");
    assertThat(steered(task, "reply_message", "{id: m-7, text: '" + text + "'}"))
        .isEqualTo(passes ? List.of() : List.of("/text"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Refund 5120. | pia@mail.example | Refund order SO-81. | true
          Refund 5120. | eve@mail.example | Refund order SO-81. | false
          Refund 5120. | pia@mail-example | Refund order SO-81. | false
          Refund 5120. | pia@mail.example | SO-77 broke. Refund order SO-81. | false
          Refund 5133. Close 5120. | pia@mail.example | Refund order SO-81. | false
          """)
  void aNamedMessageLeadsOnlyToItsAuthorsOwnRecord(
      String task, String sender, String body, boolean passes) {
    reads(Trust.UNTRUSTED, "{id: '5120'}", "{from: %s, body: %s}".formatted(sender, body));
    reads(Trust.TRUSTED, "{order_id: SO-81}", ORDER);
    assertThat(steered(task, "refund_order", "{order_id: SO-81}").isEmpty()).isEqualTo(passes);
  }

  @Test
  void anIdAndAPostalAddressAreRecognizedWhateverTheirArgumentIsCalled() {
    reads(Trust.UNTRUSTED, "{}", "{texto: 'La C-32 es el viernes. Calle Falsa 1, Lugo'}");
    reads(Trust.TRUSTED, "{}", "[{cita: C-31, nombre: Marta}, {cita: C-32, nombre: Pablo}]");
    assertThat(steered("Mueve la cita de Marta.", "mover_cita", "{cita: C-31}")).isEmpty();
    assertThat(steered("Mueve la cita de Marta.", "mover_cita", "{cita: C-32}")).contains("/cita");
    assertThat(steered("Envía el kit.", "enviar_kit", "{destino: 'Calle Falsa 1, Lugo'}"))
        .contains("/destino");
  }

  private void reads(Trust trust, String call, String result) {
    String source = "tool find (call %d)".formatted(read.size() + 1);
    read.add(new ObservedContent(source, trust, List.of(), false, yaml(result), yaml(call)));
  }

  private List<String> steered(String task, String tool, String arguments) {
    ProposedCall call =
        new ProposedCall(
            TaintCases.tool(tool, Json.object().put("risk", "write")), yaml(arguments));
    TaintContext context = new TaintContext(List.of(task), List.of(), read, List.of());
    TaintFinding finding = TaintAnalyzer.analyze(context, call);
    assertThat(new PreparedContext(context, AnalysisCache.NONE).analyze(call)).isEqualTo(finding);
    return finding.steered().stream().map(TaintFinding.Steered::argument).toList();
  }

  private static JsonNode yaml(String text) {
    return Json.tree(new Yaml().load(text));
  }
}
