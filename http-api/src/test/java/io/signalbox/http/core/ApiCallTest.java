package io.signalbox.http.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Teams;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the refusal of a change to content that the caller may only read. */
class ApiCallTest {
  @ParameterizedTest
  @CsvSource({
    "user:ann, its owner",
    "service:billing/app, a lead of the team billing",
    "administrators, an administrator"
  })
  void theRefusalNamesAPersonWhoCanMakeTheChange(String owner, String contact) {
    Principal auditor =
        new Principal("default", "user:bob", Set.of(Role.AUDITOR), false)
            .with(new Teams(List.of(), true).resolve("user:bob", Membership.NONE));
    var call =
        new ApiCall(
            HttpRequest.POST("/change"),
            HttpEndpoint.postAsync(
                    "/change", Urgency.ORDINARY, _ -> new CompletableFuture<ApiResponse>())
                .requires("run:resolve", OwnerRule.HANDLER),
            Map.of(),
            Optional.of(auditor),
            ByteString.emptyByteString(),
            Optional.empty());
    ProblemException refusal =
        catchThrowableOfType(
            ProblemException.class,
            () ->
                call.require(
                    Owner.of(owner),
                    AccessLevel.CONTROL,
                    "run",
                    "r1",
                    () -> ProblemException.notAllowed("It is hidden.")));
    assertThat(refusal.detail()).endsWith("Ask " + contact + ".");
  }
}
