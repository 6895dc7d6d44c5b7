package io.signalbox.http.rest.approval;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.notify.ApprovalLinkService.Reply;
import io.signalbox.protocol.run.ApprovalView;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.junit.jupiter.api.Test;

class ApprovalLinkPageTest {
  @Test
  void aLinkShowsTheUsersRequestOnlyIfItsChannelMay() {
    assertThat(page(true)).contains("Refund my &lt;b&gt;vase");
    assertThat(page(false)).contains("Call refund").doesNotContain("vase");
  }

  private static String page(boolean showsUserRequest) {
    ObjectNode details = Json.object();
    new UserRequest("Refund my <b>vase", false).addTo(details);
    ApprovalView approval =
        new ApprovalView(
            "r-1",
            "r",
            "/do/0",
            "open",
            "Call refund",
            details,
            Optional.of("refund"),
            Optional.of(Json.object()),
            Optional.empty(),
            Optional.empty(),
            "user:rita",
            List.of("role:officer"),
            1,
            Instant.EPOCH,
            Optional.empty(),
            List.of(),
            0,
            List.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    Reply.Valid link =
        new Reply.Valid(
            "default", "r-1", "teams", "user:olga", List.of(), Optional.empty(), showsUserRequest);
    var page =
        (ApiResponse.RawResponse)
            ApprovalLinkPage.form(
                new ApprovalLinkForm(approval, Map.of()), link, Optional.empty(), Optional.empty());
    return ((HttpEntity.Strict) page.response().entity()).getData().utf8String();
  }
}
