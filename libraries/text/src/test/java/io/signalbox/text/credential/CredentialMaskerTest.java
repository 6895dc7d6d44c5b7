package io.signalbox.text.credential;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import org.junit.jupiter.api.Test;

class CredentialMaskerTest {
  private static final String KEY_ID = "AKIA" + "Q3EGT7XK2MZP4WVN";
  private static final String PASSWORD = "Xk29fLq8vT";

  @Test
  void aPassageOrAPassengerIsNoPassword() {
    var shown = Json.object().put("passage", "B-2047xQ9z").put("passenger_id", "B-2047xQ9z");
    assertThat(CredentialMasker.mask(shown)).isEqualTo(shown);
    var hidden = Json.object().put("passkey", "B-2047xQ9z").put("passenger_pass", "B-2047xQ9z");
    assertThat(CredentialMasker.mask(hidden).toString()).doesNotContain("2047");
  }

  @Test
  void keyIdsAndPasswordsInUrlsAreMasked() {
    assertThat(
            CredentialMasker.mask(
                "ID=" + KEY_ID + "\nURL=postgres://shop:" + PASSWORD + "@db/shop"))
        .isEqualTo("ID=__masked__\nURL=postgres://shop:__masked__@db/shop");
  }

  @Test
  void jsonInsideAStringIsMaskedAndStaysJson() {
    String arguments =
        Json.object()
            .put("text", "keys:\n" + KEY_ID + "\npassword=" + PASSWORD + "\nend")
            .put("token", PASSWORD)
            .toString();
    JsonNode expected =
        Json.object()
            .put("text", "keys:\n__masked__\npassword=__masked__\nend")
            .put("token", "__masked__");

    assertThat(CredentialMasker.mask(TextNode.valueOf(arguments).toString()))
        .isEqualTo(TextNode.valueOf(expected.toString()).toString());
  }

  @Test
  void theNameOfAFieldLabelsItsValue() {
    ObjectNode value =
        Json.object()
            .put("password", PASSWORD)
            .put("order", PASSWORD)
            .put("nextPageToken", PASSWORD)
            .put("token", "__secret.crm.0f1e2d3c4b5a6978__");

    assertThat(CredentialMasker.mask(value))
        .isEqualTo(value.deepCopy().put("password", "__masked__"));
  }

  @Test
  void aMaskCannotHideACommand() {
    assertThat(
            CredentialMasker.mask(
                "echo '-----BEGIN PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEFAASC'; rm -r data"))
        .isEqualTo("echo '-----BEGIN PRIVATE KEY-----\n__masked__'; rm -r data");
  }

  @Test
  void anEditKeepsTheCredentialsOfUnchangedFields() {
    ObjectNode original = Json.object().put("command", "use " + KEY_ID).put("amount", 9);
    ObjectNode shown = (ObjectNode) CredentialMasker.mask(original);

    assertThat(CredentialMasker.restore(shown.deepCopy().put("amount", 5), original))
        .contains(original.deepCopy().put("amount", 5));
    assertThat(
            CredentialMasker.restore(shown.deepCopy().put("command", "send __masked__"), original))
        .isEmpty();
  }
}
