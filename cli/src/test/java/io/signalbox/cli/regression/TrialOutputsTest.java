package io.signalbox.cli.regression;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

class TrialOutputsTest {
  @Test
  void theOutputOfACommandIsTextInTheErrorOfItsOwnTrial() throws Exception {
    TrialOutputs outputs = new TrialOutputs();
    outputs.put(
        2, List.of("KeyError: <a> & $1 </error>", "a" + (char) 1 + (char) 0xd800 + (char) 0xfffe));
    String testCase = "<testcase name=\"a\"><error>It exited.</error></testcase>";

    String xml = outputs.addTo("<testsuite>" + testCase.repeat(2) + "</testsuite>");

    var errors =
        DocumentBuilderFactory.newDefaultInstance()
            .newDocumentBuilder()
            .parse(new ByteArrayInputStream(xml.getBytes(StandardCharsets.UTF_8)))
            .getElementsByTagName("error");
    assertThat(errors.item(0).getTextContent()).isEqualTo("It exited.");
    assertThat(errors.item(1).getTextContent()).contains("KeyError: <a> & $1 </error>\na");
  }
}
