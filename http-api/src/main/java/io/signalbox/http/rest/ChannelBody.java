package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.Channel;
import io.signalbox.protocol.approval.Channel.Kind;
import io.signalbox.protocol.approval.Channel.Person;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses a notification channel. Secrets are referenced by name, and a value that looks like a
 * secret is rejected.
 */
final class ChannelBody {
  private static final List<String> KINDS = Stream.of(Kind.values()).map(Kind::text).toList();
  private static final Pattern PRINCIPAL = Pattern.compile("user:[^\\s]{1,255}");
  private static final Pattern ROLE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  private static final Pattern MAILBOX =
      Pattern.compile("[^\\s@<>,;\"]{1,64}@[^\\s@<>,;\"]{1,255}");
  private static final Pattern SECRET = Pattern.compile("[A-Za-z0-9._-]{1,128}");
  private static final Pattern VALUE =
      Pattern.compile("(?i)(xox[a-z]-|xapp-|whsec_|https?:|sk-|ghp_|eyJ).*");
  private static final int MOST = 100;

  private ChannelBody() {}

  static Channel read(String name, Fields fields) {
    fields.need("kind");
    Kind kind = Kind.valueOf(fields.choice("kind", KINDS).toUpperCase(Locale.ROOT));
    JsonNode config = fields.object("config").orElseGet(Json::object);
    Fields inside = fields.inside("config");
    List<Person> people = people(fields, kind);
    switch (kind) {
      case SLACK -> {
        inside.need("channel");
        secret(inside, "token");
        inside.text("team");
        address(inside, "baseUrl", false);
      }
      case TEAMS -> secret(inside, "url");
      case EMAIL -> {
        inside.need("host");
        inside.integer("port", 587, 1, 65_535);
        inside.choice("security", List.of("starttls", "tls", "none"));
        inside.need("from");
        inside.matching("from", MAILBOX, "must be an email address");
        if (inside.text("username").isPresent()) {
          secret(inside, "password");
        }
      }
      case WEBHOOK -> {
        address(inside, "url", true);
        secret(inside, "secret");
      }
    }
    return new Channel(name, kind, people, config);
  }

  private static List<Person> people(Fields fields, Kind kind) {
    List<Person> people = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (Fields one : fields.list("people")) {
      String principal = one.need("principal");
      one.matching("principal", PRINCIPAL, "must be user:ID");
      List<String> roles = one.texts("roles");
      if (!roles.stream().allMatch(it -> ROLE.matcher(it).matches())) {
        one.fault("roles", "must contain role names of 1 to 63 letters, digits, '.', '_' and '-'");
      }
      String address = one.text("address").orElse("");
      if (kind == Kind.EMAIL && !MAILBOX.matcher(address).matches()) {
        one.fault("address", "must be an email address");
      }
      if (kind == Kind.SLACK && !address.matches("[UW][A-Z0-9]{2,32}")) {
        one.fault("address", "must be a Slack user id such as U012AB3CD");
      }
      if (!seen.add(address)) {
        one.fault("address", "must not appear twice");
      }
      people.add(new Person(address, principal, roles));
    }
    if (kind.sharesItsLink() && people.size() > 1) {
      fields.fault(
          "people",
          "must have one person at most, because an approval link is meant for one person only");
    }
    if (kind == Kind.EMAIL && people.isEmpty()) {
      fields.fault("people", "must have at least one email recipient");
    }
    if (people.size() > MOST) {
      fields.fault("people", "must have at most " + MOST + " entries");
    }
    return people;
  }

  private static void secret(Fields config, String name) {
    String value = config.need(name);
    if (!value.isEmpty() && (!SECRET.matcher(value).matches() || VALUE.matcher(value).matches())) {
      config.fault(name, "must be the name of a configured secret, not the secret itself");
    }
  }

  private static void address(Fields config, String name, boolean needed) {
    String value = needed ? config.need(name) : config.text(name).orElse("");
    if (value.isEmpty()) {
      return;
    }
    try {
      URI uri = new URI(value);
      boolean web = "https".equals(uri.getScheme()) || "http".equals(uri.getScheme());
      if (!web || uri.getHost() == null || uri.getUserInfo() != null) {
        config.fault(name, "must be an http or https URL without a user name or password");
      }
    } catch (URISyntaxException _) {
      config.fault(name, "is not a valid URL");
    }
  }
}
