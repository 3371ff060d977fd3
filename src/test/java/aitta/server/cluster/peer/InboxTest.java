package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class InboxTest {
  private static final int ARRIVED = -1;

  private final TestInbox<Integer> actor = TestInbox.create();
  private final Inbox<Integer> inbox = new Inbox<>(actor.getRef(), itself -> ARRIVED);

  @Test
  void whatComesBeforeTheActorLooksArrivesTogetherAndInOrder() {
    inbox.tell(1);
    inbox.tell(2);
    assertThat(actor.getAllReceived()).containsExactly(ARRIVED);
    assertThat(inbox.take()).containsExactly(1, 2);

    inbox.tell(3);
    assertThat(actor.getAllReceived()).containsExactly(ARRIVED);
    assertThat(inbox.take()).containsExactly(3);
  }

  @Test
  void noMoreThanTheLimitArriveTogether() {
    List<Integer> sent = IntStream.range(0, Inbox.MAX + 1).boxed().toList();
    sent.forEach(inbox::tell);
    actor.getAllReceived();
    assertThat(inbox.take()).isEqualTo(sent.subList(0, Inbox.MAX));
    inbox.tell(0);
    assertThat(actor.getAllReceived()).containsExactly(ARRIVED);
    assertThat(inbox.take()).containsExactly(Inbox.MAX, 0);
    assertThat(inbox.take()).isEmpty();
  }

  @Test
  void anActorThatMissedTheFirstWordIsToldAgain() {
    IntStream.range(0, Inbox.MAX).forEach(inbox::tell);
    assertThat(actor.getAllReceived()).containsExactly(ARRIVED);
    inbox.tell(0);
    assertThat(actor.getAllReceived()).containsExactly(ARRIVED);
  }
}
