package io.signalbox.http.hooks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.Json;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the schemes against the worked examples that their senders publish. */
class WebhookSchemeTest {
  private static final String INVALID = "signature_invalid";
  private static final String EXPIRED = "signature_expired";
  private static final String SECRET = "secret = \"It's a Secret to Everybody\"";

  private static WebhookSettings hook(String settings) {
    return WebhookSettings.from("a", ConfigFactory.parseString(settings));
  }

  /** Returns the code of the refusal, or the empty text. */
  private static String verify(
      String settings, String body, long now, Map<String, String> headers) {
    var delivery =
        new DeliveryTemplate.Delivery(
            it -> Optional.ofNullable(headers.get(it)),
            ByteString.fromString(body),
            Json.object()::at);
    WebhookSettings hook = hook(settings);
    var problem = hook.scheme().findProblem(hook.secret(), delivery, Instant.ofEpochSecond(now));
    return problem.map(ProblemException::errorCodeId).orElse("");
  }

  @ParameterizedTest
  @CsvSource({
    "github, X-Hub-Signature-256, 'Hello, World!', 757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17",
    "jira, X-Hub-Signature, Hello World!, a4771c39fbe90f317c7824e83ddef3caae9cb3d976c214ace1f2937e133263c9"
  })
  void theExamplesOfGitHubAndAtlassian(String type, String header, String body, String hmac) {
    String hook = "type = " + type + ", " + SECRET;
    var headers = Map.of(header, "sha256=" + hmac);
    assertThat(verify(hook, body, 0, headers)).isEmpty();
    assertThat(verify(hook, body + " ", 0, headers)).isEqualTo(INVALID);
    assertThat(verify(hook, body, 0, Map.of())).isEqualTo(INVALID);
    assertThat(verify(hook + ", secret = another", body, 0, headers)).isEqualTo(INVALID);
  }

  @Test
  void slacksExampleWithinFiveMinutes() {
    String hook = "type = slack, secret = \"8f742231b10e8888abcd99yyyzzz85a5\"";
    String body =
        "token=xyzz0WbapA4vBCDEFasx0q6G&team_id=T1DC2JH3J&team_domain=testteamnow"
            + "&channel_id=G8PSS9T3V&channel_name=foobar&user_id=U2CERLKJA&user_name=roadrunner"
            + "&command=%2Fwebhook-collect&text=&response_url=https%3A%2F%2Fhooks.slack.com"
            + "%2Fcommands%2FT1DC2JH3J%2F397700885554%2F96rGlfmibIGlgcZRskXaIFfN"
            + "&trigger_id=398738663015.47445629121.803a0bc887a14d10d2c447fce8b6703c";
    long then = 1531420618;
    var headers = slack("1531420618");
    assertThat(verify(hook, body, then + 299, headers)).isEmpty();
    assertThat(verify(hook, body + "0", then, headers)).isEqualTo(INVALID);
    assertThat(verify(hook, body, then + 301, headers)).isEqualTo(EXPIRED);
    assertThat(verify(hook, body, then - 301, headers)).isEqualTo(EXPIRED);
    assertThat(verify(hook, body, then, slack("1531420619"))).isEqualTo(INVALID);
    assertThat(verify(hook, body, then, slack("now"))).isEqualTo(EXPIRED);
    assertThat(verify(hook, body, then, slack(""))).isEqualTo(INVALID);
  }

  private static Map<String, String> slack(String time) {
    String signature = "v0=a2114d57b48eac39b9ad189dd8316235a7b4a8d21a10bd27519666489c69b503";
    return Map.of("X-Slack-Signature", signature, "X-Slack-Request-Timestamp", time);
  }

  @ParameterizedTest
  @CsvSource({"standard, webhook", "svix, svix", "svix, webhook", "gitlab, webhook"})
  void standardWebhooksExampleAmongSeveralSignatures(String type, String prefix) {
    String hook = "type = " + type + ", secret = whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
    String body = "{\"test\": 2432232314}";
    String id = "msg_p5jXN8AQM9LWM0D4loKWxJek";
    String good = "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=";
    long then = 1614265330;
    assertThat(verify(hook, body, then, standard(prefix, id, "v1,AAAA " + good))).isEmpty();
    assertThat(verify(hook, body, then, standard(prefix, id, "v1,AAAA"))).isEqualTo(INVALID);
    assertThat(verify(hook, body, then, standard(prefix, "other", good))).isEqualTo(INVALID);
    assertThat(verify(hook, body, then + 3600, standard(prefix, id, good))).isEqualTo(EXPIRED);
    String patient = hook + ", scheme.tolerance = PT1H";
    assertThat(verify(patient, body, then + 3600, standard(prefix, id, good))).isEmpty();
  }

  private static Map<String, String> standard(String prefix, String id, String signature) {
    return Map.of(
        prefix + "-id", id, prefix + "-timestamp", "1614265330", prefix + "-signature", signature);
  }

  /** These are the second test cases of RFC 2202 and RFC 4231. */
  @ParameterizedTest
  @CsvSource({
    "sha1, effcdf6ae5eb2fa2d27416d5f184df9c259a7c79",
    "sha512, 164b7a7bfcf819e2e395fbe73b56e0a387bd64222e831fd610270cd7ea2505549758bf75c05a994a6d034f65f8f0e6fdcaeab1a34d4a6b4b636e070a38bce737"
  })
  void aCustomSchemeSignsHeadersAroundTheBody(String algorithm, String hmac) {
    String hook =
        "type = custom, secret = Jefe, scheme { header = S, separator = \";\", prefix = \"h=\", signed = \"what {S:t} {body} {A}?\", algorithm = %s }"
            .formatted(algorithm);
    String signature = "t=do; h=" + hmac;
    assertThat(verify(hook, "ya want", 0, Map.of("S", signature, "A", "for nothing"))).isEmpty();
    assertThat(verify(hook, "ya want", 0, Map.of("S", signature))).isEqualTo(INVALID);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          type = standard, secret = whpk_AAAA | is a public key
          type = custom | /scheme/header is required
          type = jira, scheme.signed = "{X-Id}" | must contain {body}
          type = jira, scheme.signed = "{/id}{body}" | no JSON pointer
          type = jira, scheme.time = "{X-Time}" | anybody could change it
          type = jira, scheme.id = "{X-Id" | /scheme/id must have
          type = jira, scheme.id = "X-Id" | all deliveries would be duplicates
          type = jira, scheme.tolerance = P8D | at most P7D
          type = jira, scheme.heder = X | is not a known field
          type = bearer, scheme.id = "{authorization}" | nor the header with the signature
          type = slack, scheme.tolerance = PT1H | cannot be changed
          type = github, scheme.id = "{/id}" | cannot be changed
          """)
  void anUnsafeOrMistakenSchemeIsRefused(String settings, String error) {
    assertThatThrownBy(() -> hook(SECRET + ", " + settings)).hasMessageContaining(error);
  }
}
