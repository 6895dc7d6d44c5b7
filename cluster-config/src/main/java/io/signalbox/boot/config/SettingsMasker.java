package io.signalbox.boot.config;

import com.google.common.base.Splitter;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.signalbox.agents.tool.secrets.SecretReplacer;
import java.util.regex.Pattern;

/**
 * Masks the secrets of a configuration in log lines and error messages, whichever code or library
 * quoted them. A secret is recognised by the name of its setting, or by its place in a URL.
 */
public final class SettingsMasker {
  /** Masks only the credentials in URLs, for the time before the settings are known. */
  public static final SettingsMasker NONE = new SettingsMasker();

  private static final String MASK = "***";

  /** A shorter secret may be an ordinary word, which masking would both hide and give away. */
  private static final int MIN_LENGTH = 12;

  /** The words of a secret include the names of headers and schemes, which are shorter. */
  private static final int MIN_WORD_LENGTH = 16;

  private static final Splitter WORDS = Splitter.onPattern("[\\s,=\"]+|%20|\\\\n");

  private static final Pattern SECRET_PATH =
      Pattern.compile(
          "signalbox(\\..+)?\\.([^.]+-key|([^.]+-)?(token|secret|password)|value|headers)"
              + "|signalbox\\..+\\.(headers|guardrails\\.credentials|values|environment)\\..+");

  /** Error messages show the form of a URL with the word PASSWORD, which stays readable. */
  private static final Pattern URL_CREDENTIAL =
      Pattern.compile(
          "(://[^:/@\\s\\[]{0,128}:(?!PASSWORD@|\\d+[/,])(?=[^\\s\"]{1,512}@)"
              + "|[?&](?i:[a-z_-]{0,32}(?:password|secret|token|key|sig))=)"
              + "((?<=:)[^\\s\"]{1,512}(?=@)|[^&\\s\"]+)");

  private final SecretReplacer replacer = new SecretReplacer();

  private SettingsMasker() {}

  /** Collects the secrets of a resolved configuration. */
  public static SettingsMasker of(Config config) {
    SettingsMasker secrets = new SettingsMasker();
    config.root().forEach(secrets::collect);
    return secrets;
  }

  /** Returns whether the setting at this path holds a secret. List positions are left out. */
  public static boolean isSecret(String path) {
    return SECRET_PATH.matcher(path).matches();
  }

  /** Returns the text without the secrets. */
  public String mask(String text) {
    return URL_CREDENTIAL.matcher(replacer.replaceIn(text)).replaceAll("$1" + MASK);
  }

  private void collect(String path, ConfigValue value) {
    if (value instanceof ConfigObject group) {
      group.forEach((key, inner) -> collect(path + "." + key, inner));
    } else if (value instanceof ConfigList list) {
      list.forEach(item -> collect(path, item));
    } else if (value.unwrapped() instanceof String text) {
      // A private key is easily given in place of the name of its file.
      if (isSecret(path) || text.contains("PRIVATE KEY-----")) {
        add(text.strip(), MIN_LENGTH);
        WORDS.split(text).forEach(word -> add(word, MIN_WORD_LENGTH));
      }
      URL_CREDENTIAL.matcher(text).results().forEach(found -> add(found.group(2), MIN_LENGTH));
    }
  }

  private void add(String secret, int minLength) {
    if (secret.length() >= minLength) {
      replacer.add(secret, MASK);
    }
  }
}
