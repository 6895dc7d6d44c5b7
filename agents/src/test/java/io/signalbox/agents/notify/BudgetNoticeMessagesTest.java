package io.signalbox.agents.notify;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.notify.NotificationChannels.TeamsApprovalCard;
import io.signalbox.protocol.notify.Announcement;
import io.signalbox.protocol.quota.BudgetNotice;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BudgetNoticeMessagesTest {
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
