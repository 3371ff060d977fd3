package aitta.server.frontend.http.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import aitta.testing.TestLimits;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.Authorization;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OpenFeedsTest {

  private final ActorSystem system = ActorSystem.create();
  private final String token = TokenText.fresh("reader", new Random(5));
  private final AtomicReference<TokenTable> tokens = new AtomicReference<>();
  private final OpenFeeds feeds =
      new OpenFeeds(new AccessGuard(new Protection(tokens::get, null, event -> {}), null, null));

  @AfterEach
  void stop() {
    TestKit.shutdownActorSystem(system);
  }

  private static TokenTable tableOf(String token) throws BadCredentialsException {
    List<Grant> grants = List.of(new Grant(Role.READER, "b"));
    return TokensFile.parse(TokensFile.line("reader", TokenText.hash(token), grants));
  }

  private CompletionStage<Done> open() {
    HttpRequest request =
        HttpRequest.create()
            .addHeader(RawRequestURI.create("/v1/buckets/b/changes"))
            .addHeader(Authorization.oauth2(token));
    SharedKillSwitch cut = feeds.begin(new ApiCall(request, null, null), "b", FeedFormat.LINES);
    return Source.maybe().via(cut.flow()).runWith(Sink.ignore(), system);
  }

  private static void assertAborted(CompletionStage<Done> feed) {
    // Check the cause of the failure, because failsWithin also passes if the feed stays open until
    // the timeout.
    assertThat(feed)
        .failsWithin(TestLimits.WAIT)
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(KeyStream.StreamAbortedException.class);
  }

  @Test
  void changeFeedIsAbortedWhetherItsAccessTokenIsRevokedBeforeOrAfterItOpens()
      throws BadCredentialsException {
    tokens.set(tableOf(token));
    CompletionStage<Done> before = open();
    feeds.abortRevoked();
    assertThat(before.toCompletableFuture()).isNotDone();
    tokens.set(tableOf(TokenText.fresh("other", new Random(6))));
    feeds.abortRevoked();
    assertAborted(before);
    assertAborted(open());
  }
}
