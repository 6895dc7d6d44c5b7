package io.signalbox.agents.notify;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.notify.NotificationChannels.TeamsApprovalCard;
import io.signalbox.protocol.notify.Announcement;
import io.signalbox.protocol.quota.BudgetNotice;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BudgetNoticeMessagesTest {
  @ParameterizedTest
  @CsvSource({
    "team:ads, The budget of the team ads",
    "team:ads:member:week, The personal allowance in the team ads",
    "team:ads:service:ads:member:month, The cap of ads/member",
    "nightly, Budget nightly"
  })
  void aHeadlineDescribesATeamsBudgetInWords(String budget, String subject) {
    var kind = BudgetNotice.Kind.THRESHOLD;
    var notice =
        new BudgetNotice(budget, kind, Optional.empty(), Optional.empty(), Optional.empty(), "");
    assertThat(notice.headline()).isEqualTo(subject + " has reached its warning threshold");
  }

  @Test
  void aModelNameCannotBecomeALinkOrAMention() {
    String model = "p/[x](http://example.com)<!channel>";
    BudgetNotice notice =
        new BudgetNotice(
            "b",
            BudgetNotice.Kind.UNPRICED,
            Optional.empty(),
            Optional.of(model),
            Optional.empty(),
            model);
    assertThat(
            TeamsApprovalCard.of(Announcement.Content.of(notice))
                .at("/attachments/0/content/body")
                .findValuesAsText("text"))
        .containsExactly(notice.headline(), "p/\\[x\\](http://example.com)<!channel>");
    JsonNode slack = SlackNotifier.render(Announcement.Content.of(notice));
    assertThat(slack.path("text").asText()).doesNotContain(model);
    assertThat(slack.at("/blocks/0/text/type").asText()).isEqualTo("plain_text");
  }
}
