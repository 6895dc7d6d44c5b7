package io.signalbox.agents.tool.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.tool.support.ErrorExcerpt;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SecretReplacerTest {
  private static final String SECRET = "correct horse battery staple";

  private final SecretReplacer hiding = new SecretReplacer();

  @Test
  void aPartialSecretInTruncatedTextIsMasked() {
    hiding.add(SECRET, "__key__");
    for (int shown = 4; shown < SECRET.length(); shown++) {
      String said = ErrorExcerpt.of("x".repeat(300 - shown) + SECRET);
      assertThat(hiding.replaceIn(said))
          .isEqualTo("x".repeat(300 - shown) + "__key__" + ErrorExcerpt.ELLIPSIS);
    }
  }

  @Test
  void aCutTextWithoutASecretStaysAsItIs() {
    hiding.add(SECRET, "__key__");
    String said = ErrorExcerpt.of("a long tale. ".repeat(40));
    assertThat(hiding.replaceIn(said)).isEqualTo(said);
  }

  @Test
  void aMultilineSecretIsMaskedInTextWhoseLinesWereJoined() {
    hiding.add("-----BEGIN KEY-----\nMIIEvQ\n-----END KEY-----\n", "__key__");
    String said = ErrorExcerpt.of("no: -----BEGIN KEY-----\nMIIEvQ\n-----END KEY-----\n(wrong)");
    assertThat(hiding.replaceIn(said)).isEqualTo("no: __key__ (wrong)");
  }

  @Test
  void aReplacementIsNotSearchedAgain() {
    SecretReplacer replacer = new SecretReplacer();
    replacer.add("long-value", "[word word]");
    replacer.add("word", "[other]");
    assertThat(replacer.replaceIn("long-value, word, long-value"))
        .isEqualTo("[word word], [other], [word word]");
  }

  @Test
  void anIssuersOriginIsShownButNotALoginInIt() {
    var masker = SecretMasker.empty(TestSecrets.none());
    masker.addFields("a", Map.of("authority", "https://idp.example"));
    masker.addFields("b", Map.of("authority", "https://ann:pw@idp.example"));
    assertThat(masker.mask("https://idp.example https://ann:pw@idp.example"))
        .isEqualTo("https://idp.example __secret.b.authority__");
  }
}
