package io.signalbox.agents.model.identity;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the profiles in the shared files {@code config} and {@code credentials}. */
final class AwsProfileFiles {
  private static final Pattern SECTION = Pattern.compile("\\[\\s*(profile\\s+)?([^]]*?)\\s*].*");
  private static final Pattern PROPERTY =
      Pattern.compile("([^#;=\\s]+)\\s*=\\s*(.*?)(\\s+[#;].*)?");

  private AwsProfileFiles() {}

  /** Returns the properties of each profile. Those in the credentials file take precedence. */
  static Map<String, Map<String, String>> read(CloudEnvironment environment)
      throws IdentityException {
    Map<String, Map<String, String>> profiles = new HashMap<>();
    parse(text(environment, "AWS_CONFIG_FILE", "config"), true, profiles);
    parse(text(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials"), false, profiles);
    return profiles;
  }

  private static String text(CloudEnvironment environment, String variable, String name)
      throws IdentityException {
    String written = environment.variable(variable).orElse("~/.aws/" + name);
    Path file =
        written.startsWith("~/")
            ? environment.home().resolve(written.substring(2))
            : Path.of(written);
    return Files.exists(file) ? environment.read(file, variable) : "";
  }

  private static void parse(
      String text, boolean isConfig, Map<String, Map<String, String>> profiles) {
    Map<String, String> current = new HashMap<>();
    int blockIndent = Integer.MAX_VALUE;
    for (String line : text.lines().toList()) {
      Matcher section = SECTION.matcher(line.strip());
      Matcher property = PROPERTY.matcher(line.strip());
      int indent = line.length() - line.stripLeading().length();
      if (section.matches()) {
        String name = section.group(2);
        // The config file has other sections too, so its profiles carry a prefix.
        boolean isProfile = !isConfig || section.group(1) != null || name.equals("default");
        current =
            isProfile ? profiles.computeIfAbsent(name, _ -> new HashMap<>()) : new HashMap<>();
        blockIndent = Integer.MAX_VALUE;
      } else if (property.matches() && indent <= blockIndent) {
        // A property without a value opens an indented block of settings for one service.
        blockIndent = property.group(2).isEmpty() ? indent : Integer.MAX_VALUE;
        if (!property.group(2).isEmpty()) {
          current.put(property.group(1).toLowerCase(Locale.ROOT), property.group(2));
        }
      }
    }
  }
}
