package io.signalbox.text.credential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects credentials by their issuers' formats, with checksums where a format has one, and by the
 * randomness of values that are labelled as passwords.
 */
public final class SecretDetector {
  /** Distinctive token formats. If a pattern has a group, the group is the secret. */
  private static final Map<String, Pattern> FORMATS =
      Map.ofEntries(
          format("github-token", "gh[pousr]_[A-Za-z0-9]{36,251}"),
          format("github-fine-grained-token", "github_pat_[A-Za-z0-9]{22}_[A-Za-z0-9]{40,80}"),
          format("npm-token", "npm_[A-Za-z0-9]{36}"),
          format(
              "gitlab-token",
              "gl(?:pat|dt|rt|cbt|ptt|ft|imt|agent|soat|oas)-[A-Za-z0-9_.-]{20,120}"),
          format(
              "slack-token",
              "xox[abeoprs](?:-[A-Za-z0-9]{1,}){2,6}|xox[ae]\\.xox[bp]-[A-Za-z0-9-]{20,}|xapp-\\d-[A-Za-z0-9-]{20,}"),
          format(
              "slack-webhook",
              "https://hooks\\.slack\\.com/(?:services|workflows|triggers)/[A-Za-z0-9+/_-]{20,}"),
          format(
              "discord-webhook",
              "https://(?:\\w+\\.)?discord(?:app)?\\.com/api/webhooks/\\d{15,21}/[A-Za-z0-9_-]{40,}"),
          format(
              "discord-token",
              "[MNO][A-Za-z\\d_-]{23,27}\\.[A-Za-z\\d_-]{6}\\.[A-Za-z\\d_-]{27,40}"),
          format(
              "stripe-key",
              "(?:sk|rk|pk)_(?:live|test|prod)_[A-Za-z0-9]{10,247}|whsec_[A-Za-z0-9+/=]{24,80}"),
          format(
              "aws-access-key",
              "(?:AKIA|ASIA|ABIA|ACCA|AGPA|AIDA|AROA|AIPA|ANPA|ANVA)[A-Z2-7]{16}"),
          format("google-api-key", "AIza[A-Za-z0-9_-]{35}"),
          format(
              "google-oauth-secret",
              "GOCSPX-[A-Za-z0-9_-]{28}|ya29\\.[A-Za-z0-9_-]{30,}|1//0[A-Za-z0-9_-]{40,}"),
          format(
              "openai-key",
              "sk-(?:proj-|svcacct-|admin-|None-)?[A-Za-z0-9_-]{20,}T3BlbkFJ[A-Za-z0-9_-]{20,}|sk-proj-[A-Za-z0-9_-]{40,}|sk-[A-Za-z0-9]{40,64}"),
          format(
              "anthropic-key", "sk-ant-[a-z]+\\d{2}-[A-Za-z0-9_-]{40,}|sk-ant-[A-Za-z0-9_-]{40,}"),
          format(
              "ai-provider-key",
              "sk-or-v1-[0-9a-f]{40,}|gsk_[A-Za-z0-9]{40,}|xai-[A-Za-z0-9]{60,}|r8_[A-Za-z0-9]{30,}|pplx-[A-Za-z0-9]{40,}|nvapi-[A-Za-z0-9_-]{40,}|fw_[A-Za-z0-9]{22,}"),
          format("huggingface-token", "hf_[A-Za-z0-9]{30,}|api_org_[A-Za-z]{34}"),
          format("sendgrid-key", "SG\\.[A-Za-z0-9_-]{16,32}\\.[A-Za-z0-9_-]{32,64}"),
          format("mailgun-key", "key-[0-9a-f]{32}|[0-9a-f]{32}-[0-9a-f]{8}-[0-9a-f]{8}"),
          format("mailchimp-key", "[0-9a-f]{32}-us\\d{1,2}"),
          format("twilio-key", "(?:SK|AC)[0-9a-f]{32}"),
          format("telegram-token", "\\d{8,10}:AA[A-Za-z0-9_-]{32,34}"),
          format("shopify-token", "shp(?:at|ca|pa|ss)_[0-9a-fA-F]{32}"),
          format("square-token", "sq0(?:atp|csp|idp)-[A-Za-z0-9_-]{22,43}|EAAA[A-Za-z0-9_-]{60}"),
          format("digitalocean-token", "do[opr]_v1_[0-9a-f]{64}"),
          format("pypi-token", "pypi-AgE[A-Za-z0-9_-]{50,}"),
          format("rubygems-key", "rubygems_[0-9a-f]{48}"),
          format("docker-token", "dckr_(?:pat|oat)_[A-Za-z0-9_-]{27,}"),
          format("databricks-token", "dapi[0-9a-f]{32}(?:-\\d)?"),
          format("vault-token", "hv[sbr]\\.[A-Za-z0-9_-]{24,}"),
          format("terraform-token", "[A-Za-z0-9]{14}\\.atlasv1\\.[A-Za-z0-9_-]{60,}"),
          format("atlassian-token", "ATATT3[A-Za-z0-9_=-]{60,}|ATCTT3[A-Za-z0-9_=-]{60,}"),
          format("linear-key", "lin_(?:api|oauth)_[A-Za-z0-9]{32,64}"),
          format("notion-token", "ntn_[A-Za-z0-9]{40,50}|secret_[A-Za-z0-9]{43}"),
          format("grafana-token", "glsa_[A-Za-z0-9]{32}_[0-9a-f]{8}|glc_[A-Za-z0-9+/=]{32,}"),
          format("newrelic-key", "NRAK-[A-Z0-9]{27}|NRII-[A-Za-z0-9_-]{32}"),
          format("sentry-token", "sntry[su]_[A-Za-z0-9+/=_-]{40,}"),
          format("doppler-token", "dp\\.(?:pt|st|ct|sa|scim|audit)\\.[A-Za-z0-9_.-]{40,}"),
          format("postman-key", "PMAK-[0-9a-f]{24}-[0-9a-f]{34}"),
          format("figma-token", "figd_[A-Za-z0-9_-]{40,}"),
          format("airtable-token", "pat[A-Za-z0-9]{14}\\.[0-9a-f]{64}"),
          format("planetscale-token", "pscale_(?:tkn|pw|oauth)_[A-Za-z0-9_.-]{30,}"),
          format("supabase-key", "sbp_[0-9a-f]{40}|sb_secret_[A-Za-z0-9_-]{20,}"),
          format("heroku-key", "HRKU-[A-Za-z0-9_-]{40,}"),
          format("cloudflare-token", "v1\\.0-[0-9a-f]{24}-[0-9a-f]{100,}"),
          format(
              "azure-key",
              "(?:AccountKey|SharedAccessKey)=([A-Za-z0-9+/]{42,86}={1,2})|[A-Za-z0-9_~.-]{3}8Q~[A-Za-z0-9_~.-]{34}"),
          format("age-key", "AGE-SECRET-KEY-1[0-9QPZRY9X8GF2TVDW0S3JN54KHCE6MUA7L]{58}"),
          format(
              "signalbox-key",
              "sb[ks]_[A-Za-z0-9_-]{43}|sb[acr]_[0-9a-f]{66,1000}|sbb_[0-9a-f]{64}|sbx?_[A-Za-z0-9]{6,}_[A-Za-z0-9]{20,}"));

  /** Every format is at least eight characters without a space, and is no ordinary word or name. */
  private static final Pattern TOKEN =
      Pattern.compile("(?<!\\S)(?![A-Za-z][a-z:/]{0,18}+[.,:;]?(?!\\S))\\S{8,}+");

  private static final Pattern KEY_BLOCK =
      Pattern.compile(
          "-----BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY(?: BLOCK)?-----(?:[^-]++|-(?!----))*+(?:-----END"
              + " (?:[A-Z0-9]+ )*PRIVATE KEY(?:"
              + " BLOCK)?-----)?|PuTTY-User-Key-File-\\d:[\\s\\S]*?Private-MAC: [0-9a-f]+");
  private static final Pattern JWT =
      Pattern.compile(
          "(?<![A-Za-z0-9_-])eyJ[A-Za-z0-9_-]{8,}\\.eyJ[A-Za-z0-9_-]{4,}\\.[A-Za-z0-9_-]{0,1024}");
  private static final Pattern USER_INFO =
      Pattern.compile(
          "[a-z][a-z0-9+.-]{1,20}://[^\\s/:@'\"<>]{0,128}:([^\\s@'\"<>/]{3,256})@[^\\s@/]");

  private static Map.Entry<String, Pattern> format(String rule, String format) {
    return Map.entry(rule, Pattern.compile("(?<![A-Za-z0-9_])(?:" + format + ")(?![A-Za-z0-9_])"));
  }

  private SecretDetector() {}

  /** Returns the matches, which may overlap. It takes time linear in the length of the text. */
  public static List<SecretMatch> find(String text) {
    List<SecretMatch> hits = new ArrayList<>();
    CandidateRegions tokens = CandidateRegions.around(TOKEN, 0, text);
    FORMATS.forEach((rule, format) -> findFormat(tokens, rule, format, hits));
    findAll(KEY_BLOCK, text, "private-key", hits);
    Matcher jwt = JWT.matcher(text);
    while (jwt.find()) {
      if (TokenChecksums.hasJwtHeader(jwt.group())) {
        hits.add(new SecretMatch("jwt", jwt.start(), jwt.end(), 1));
      }
    }
    Matcher info = USER_INFO.matcher(text);
    while (info.find()) {
      if (!SecretHeuristics.isPlaceholder(info.group(1))) {
        hits.add(new SecretMatch("password-in-url", info.start(1), info.end(1), 0.95));
      }
    }
    LabelledSecretFinder.find(text, hits);
    return hits;
  }

  private static void findFormat(
      CandidateRegions tokens, String rule, Pattern format, List<SecretMatch> hits) {
    tokens.forEachMatch(
        format,
        matcher -> {
          boolean grouped = matcher.groupCount() > 0 && matcher.group(1) != null;
          String value = grouped ? matcher.group(1) : matcher.group();
          if (!SecretHeuristics.isPlaceholder(value)) {
            boolean checksumValid = TokenChecksums.isValid(rule, value);
            hits.add(
                new SecretMatch(
                    rule,
                    grouped ? matcher.start(1) : matcher.start(),
                    grouped ? matcher.end(1) : matcher.end(),
                    checksumValid ? 1 : 0.9));
          }
        });
  }

  private static void findAll(Pattern pattern, String text, String rule, List<SecretMatch> hits) {
    Matcher matcher = pattern.matcher(text);
    while (matcher.find()) {
      hits.add(new SecretMatch(rule, matcher.start(), matcher.end(), 1));
    }
  }
}
