package io.signalbox.http.hooks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.typesafe.config.ConfigFactory;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.hooks.DeliveryTemplate.Delivery;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Describes how a sender authenticates its deliveries, and where their ID and type are. The types
 * of hooks are presets of it. Signatures are compared in constant time, and the body is parsed only
 * after its signature has matched.
 *
 * @param uniqueSignature whether equal signed texts are one delivery, whatever their IDs are
 * @param status the status of the answer to an accepted delivery
 */
public record WebhookScheme(
    Signature signature,
    Timestamp time,
    DeliveryTemplate id,
    DeliveryTemplate type,
    boolean uniqueSignature,
    int status) {
  static final String ENCODED_SECRET = "whsec_";
  private static final Duration TOLERANCE = Duration.ofMinutes(5);
  private static final JsonNode PRESETS =
      Json.tree(
          ConfigFactory.parseResources(WebhookScheme.class, "presets.conf")
              .resolve()
              .root()
              .unwrapped());

  /**
   * The proof in a header.
   *
   * @param signed the text of the HMAC; if it is empty, the header holds the secret itself
   * @param decodesKey whether the Base64 text after {@code whsec_} is the key
   */
  record Signature(
      String header,
      String prefix,
      String separator,
      DeliveryTemplate signed,
      String algorithm,
      String encoding,
      boolean decodesKey) {
    Optional<String> find(Delivery delivery) {
      return new DeliveryTemplate("{" + header + "}").fill(delivery);
    }

    boolean matches(String secret, Delivery delivery) {
      Optional<String> expected = signed.isEmpty() ? Optional.of(secret) : sign(secret, delivery);
      String sent = find(delivery).orElse("");
      var offered =
          separator.isEmpty()
              ? List.of(sent)
              : Splitter.on(separator).trimResults().splitToList(sent);
      return expected
          .map(it -> Sha256.of(prefix + it))
          .filter(own -> offered.stream().anyMatch(it -> MessageDigest.isEqual(own, Sha256.of(it))))
          .isPresent();
    }

    private Optional<String> sign(String secret, Delivery delivery) {
      byte[] key = decodesKey ? decodeKey(secret) : secret.getBytes(UTF_8);
      HashFunction hmac =
          switch (algorithm) {
            case "sha1" -> Hashing.hmacSha1(key);
            case "sha512" -> Hashing.hmacSha512(key);
            default -> Hashing.hmacSha256(key);
          };
      return hash(hmac, delivery)
          .map(
              encoding.equals("hex")
                  ? HexFormat.of()::formatHex
                  : Base64.getEncoder()::encodeToString);
    }

    /** Hashes the signed text, unless the delivery lacks a part of it. */
    private Optional<byte[]> hash(HashFunction function, Delivery delivery) {
      var hasher = function.newHasher();
      List<String> parts = Splitter.on(DeliveryTemplate.BODY).splitToList(signed.text());
      for (int i = 0; i < parts.size(); i++) {
        Optional<String> text = new DeliveryTemplate(parts.get(i)).fill(delivery);
        if (text.isEmpty() && !parts.get(i).isEmpty()) {
          return Optional.empty();
        }
        hasher
            .putBytes(i == 0 ? new byte[0] : delivery.body().toArrayUnsafe())
            .putString(text.orElse(""), UTF_8);
      }
      return Optional.of(hasher.hash().asBytes());
    }
  }

  /** The time at which a delivery was signed. A scheme without one has an empty place. */
  record Timestamp(DeliveryTemplate place, String format, Duration tolerance) {
    boolean isRecent(String text, Instant now) {
      try {
        Instant sent =
            switch (format) {
              case "rfc3339" -> Instant.parse(text);
              case "milliseconds" -> Instant.ofEpochMilli(Long.parseLong(text));
              default -> Instant.ofEpochSecond(Long.parseLong(text));
            };
        return Duration.between(sent, now).abs().compareTo(tolerance) <= 0;
      } catch (NumberFormatException | DateTimeException | ArithmeticException _) {
        return false;
      }
    }
  }

  /** Returns a type's preset with a hook's changes, or refuses with all errors below /scheme. */
  static WebhookScheme of(WebhookSettings.Kind kind, String secret, Optional<JsonNode> changes) {
    boolean isSigningToken =
        kind == WebhookSettings.Kind.GITLAB && secret.startsWith(ENCODED_SECRET);
    ObjectNode merged = PRESETS.path(isSigningToken ? "gitlab-signed" : kind.text()).deepCopy();
    changes.ifPresent(all -> all.forEachEntry(merged::set));
    return JsonFieldReader.bind(
        Json.object().set("scheme", merged),
        root -> {
          JsonFieldReader fields = root.nestedObject("scheme");
          changes.stream()
              .flatMap(JsonNode::propertyStream)
              .filter(it -> !kind.allowsChangeOf(it.getKey()))
              .forEach(it -> fields.addError(it.getKey(), "cannot be changed for this type"));
          return read(fields);
        });
  }

  private static WebhookScheme read(JsonFieldReader fields) {
    Function<String, DeliveryTemplate> template = name -> readTemplate(fields, name);
    var signature =
        new Signature(
            fields.requiredText("header"),
            fields.text("prefix").orElse(""),
            fields.text("separator").orElse(""),
            template.apply("signed"),
            fields.choice("algorithm", List.of("sha256", "sha1", "sha512")),
            fields.choice("encoding", List.of("hex", "base64")),
            fields.choice("key", List.of("text", "whsec")).equals("whsec"));
    var time =
        new Timestamp(
            template.apply("time"),
            fields.choice("timeFormat", List.of("seconds", "milliseconds", "rfc3339")),
            fields.duration("tolerance").orElse(TOLERANCE));
    if (signature.header.length() > 256 || !signature.header.matches("[\\w.|-]*")) {
      fields.addError("header", "must be the name of a header");
    }
    DeliveryTemplate signed = signature.signed;
    if (!signed.isEmpty()
        && (!signed.text().contains(DeliveryTemplate.BODY) || signed.readsPayload())) {
      fields.addError("signed", "must contain {body}, and no JSON pointer");
    }
    if (!signed.isEmpty() && !time.place.groups().stream().allMatch(it -> isSigned(it, signed))) {
      fields.addError(
          "time", "must be in the body or in the signed text, or anybody could change it");
    }
    if (!time.tolerance.isPositive() || time.tolerance.compareTo(Duration.ofDays(7)) > 0) {
      fields.addError("tolerance", "must be positive, and at most P7D");
    }
    return new WebhookScheme(
        signature,
        time,
        readEventField(fields, "id", signature),
        readEventField(fields, "type", signature),
        fields.flag("uniqueSignature", false) && !signed.isEmpty(),
        fields.integer("status", 202, 200, 202));
  }

  private static boolean isSigned(String group, DeliveryTemplate signed) {
    return signed.groups().stream().anyMatch(group::equalsIgnoreCase)
        || DeliveryTemplate.placesOf(group).allMatch(it -> it.startsWith("/"));
  }

  private static DeliveryTemplate readEventField(
      JsonFieldReader fields, String name, Signature proof) {
    DeliveryTemplate template = readTemplate(fields, name);
    var places = template.groups().stream().flatMap(DeliveryTemplate::placesOf);
    var hidden = DeliveryTemplate.placesOf(proof.header + "|body").toList();
    if (places.anyMatch(place -> hidden.stream().anyMatch(place::equalsIgnoreCase))) {
      fields.addError(name, "must contain neither {body} nor the header with the signature");
    } else if (name.equals("id") && !template.isEmpty() && template.groups().isEmpty()) {
      fields.addError(name, "must name a place in braces, or all deliveries would be duplicates");
    }
    return template;
  }

  private static DeliveryTemplate readTemplate(JsonFieldReader fields, String name) {
    var template = new DeliveryTemplate(fields.text(name).orElse(""));
    if (template.text().length() > 256 || !template.isValid()) {
      fields.addError(
          name,
          "must have at most 256 characters, with places such as {X-Id}, {Signature:t} or {/data/id}");
    }
    return template;
  }

  /** Returns the key of a Standard Webhooks secret, or throws if its Base64 text is invalid. */
  static byte[] decodeKey(String secret) {
    return secret.startsWith(ENCODED_SECRET)
        ? Base64.getDecoder().decode(secret.substring(ENCODED_SECRET.length()))
        : secret.getBytes(UTF_8);
  }

  /**
   * Returns the reason for refusing a delivery. A stale time has its own code, so that the audit
   * trail separates replays from forgeries.
   */
  Optional<ProblemException> findProblem(String secret, Delivery delivery, Instant now) {
    boolean matches = signature.matches(secret, delivery);
    Optional<String> sent =
        matches || !time.place.readsPayload() ? time.place.fill(delivery) : Optional.empty();
    if (sent.isPresent() && !time.isRecent(sent.get(), now)) {
      String detail =
          "The signature has expired. %s If the sender's retries keep their first time, raise scheme.tolerance."
              .formatted(requirement());
      return Optional.of(
          ProblemException.of(401, "stale-signature", detail)
              .withCode(ErrorCode.SIGNATURE_EXPIRED));
    }
    if (matches && (sent.isPresent() || time.place.isEmpty())) {
      return Optional.empty();
    }
    String detail = "The signature is not valid. " + requirement();
    return Optional.of(
        ProblemException.of(401, "bad-signature", detail).withCode(ErrorCode.SIGNATURE_INVALID));
  }

  private String requirement() {
    String header = signature.header.replace("|", " or ");
    if (signature.signed.isEmpty()) {
      return "%s must be %sSECRET, where SECRET is the value of the hook's secret."
          .formatted(header, signature.prefix);
    }
    String age =
        time.tolerance.equals(TOLERANCE) ? "five minutes" : time.tolerance.toSeconds() + " seconds";
    return "%s must be a signature of the body made with the webhook's secret%s."
        .formatted(header, time.place.isEmpty() ? "" : " within the last " + age);
  }

  /** Returns whether two different events of the sender can have the same signed text. */
  boolean confusesEqualBodies() {
    boolean hasIdInBody = !id.isEmpty() && id.readsOnlyPayload();
    boolean signsOnlyBody = signature.signed.groups().stream().allMatch("body"::equals);
    return uniqueSignature && signsOnlyBody && !hasIdInBody && time.place.isEmpty();
  }

  /** Returns what identifies a verified delivery even if somebody has changed its unsigned ID. */
  Optional<String> fingerprint(Delivery delivery) {
    return uniqueSignature
        ? signature.hash(Hashing.sha256(), delivery).map(HexFormat.of()::formatHex)
        : Optional.empty();
  }
}
