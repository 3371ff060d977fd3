package aitta.testing;

import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A test double for a {@code replyTo} reference, which passes each message to a consumer on the
 * sender's thread. It supports only {@link #tell}, so it cannot be watched, asked or sent to
 * another node.
 */
@SuppressWarnings("serial")
public final class DirectRef<T> implements ActorRef<T> {
  private final Consumer<T> consumer;

  private DirectRef(Consumer<T> consumer) {
    this.consumer = consumer;
  }

  public static <T> ActorRef<T> of(Consumer<T> consumer) {
    return new DirectRef<>(consumer);
  }

  @Override
  public void tell(T message) {
    consumer.accept(message);
  }

  @Override
  public <U extends T> ActorRef<U> narrow() {
    return of(consumer::accept);
  }

  @Override
  public <U> ActorRef<U> unsafeUpcast() {
    throw new UnsupportedOperationException("a DirectRef supports only tell");
  }

  @Override
  public ActorPath path() {
    throw new UnsupportedOperationException("a DirectRef has no path");
  }

  @Override
  public int compareTo(ActorRef<?> other) {
    throw new UnsupportedOperationException("a DirectRef has no order");
  }
}
