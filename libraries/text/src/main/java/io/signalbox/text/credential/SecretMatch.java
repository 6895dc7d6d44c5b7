package io.signalbox.text.credential;

/**
 * A credential in a text, from {@code start} (inclusive) to {@code end} (exclusive).
 *
 * @param rule the rule that matched, such as {@code github-token}
 */
public record SecretMatch(String rule, int start, int end, double score) {}
