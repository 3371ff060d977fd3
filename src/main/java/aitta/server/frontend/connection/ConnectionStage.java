package aitta.server.frontend.connection;

import java.io.IOException;
import org.apache.pekko.Done;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInHandler;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * The stream stage that carries bytes between a client's socket and the protocol layer. It closes
 * the connection when the stream completes. An instance must be materialized only once.
 */
final class ConnectionStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  /** Decides when the stream may move on to another connection. By default, it never does. */
  interface Reuse {
    /** Reports bytes that enter the protocol layer. */
    default void onInput(ByteString bytes) {}

    /** Reports bytes that leave the protocol layer, and returns whether the layer is now empty. */
    default boolean onOutput(ByteString bytes) {
      return false;
    }

    /**
     * Reports that the stage has left its connection, and waits for {@link ConnectionStage#attach}.
     */
    default void onDetached() {}
  }

  private final Reuse reuse;
  private final Inlet<ByteString> in = Inlet.create("ConnectionStage.toClient");
  private final Outlet<ByteString> out = Outlet.create("ConnectionStage.fromClient");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);

  private volatile ClientConnection connection; // null while the stage is detached
  private volatile Runnable wake;
  private volatile boolean hasStopped;

  ConnectionStage(ClientConnection connection) {
    this(connection, new Reuse() {});
  }

  ConnectionStage(ClientConnection connection, Reuse reuse) {
    this.connection = connection;
    this.reuse = reuse;
  }

  ClientConnection connection() {
    return connection;
  }

  /**
   * Continues with another connection. Call this method once after each {@link Reuse#onDetached}.
   */
  void attach(ClientConnection next) {
    next.open(wake);
    connection = next;
    wake.run();
    if (hasStopped) {
      next.close();
    }
  }

  @Override
  public FlowShape<ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private ByteString unsent = ByteString.emptyByteString();

    Logic() {
      super(shape);
      setHandler(
          in,
          new AbstractInHandler() {
            @Override
            public void onPush() {
              ByteString bytes = grab(in);
              boolean isEmpty = reuse.onOutput(bytes);
              send(bytes);
              if (isEmpty && hasBeenPulled(in) && !isClosed(out) && connection.tryDetach()) {
                connection = null;
                reuse.onDetached();
              }
            }

            @Override
            public void onUpstreamFinish() {
              if (unsent.isEmpty()) {
                completeStage();
              }
            }
          });
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              receive();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              if (connection != null) {
                connection.discard();
              }
            }
          });
    }

    @Override
    public void preStart() {
      setKeepGoing(true); // Stay alive until the socket has accepted the last bytes.
      AsyncCallback<Done> ready = createAsyncCallback(done -> resume());
      wake = () -> ready.invoke(Done.getInstance());
      connection.open(wake);
      pull(in);
    }

    private void resume() {
      if (isAvailable(out)) {
        receive();
      }
      if (!unsent.isEmpty()) {
        send(unsent);
      }
    }

    private void receive() {
      if (connection == null) {
        return;
      }
      ByteString bytes = connection.take();
      if (!bytes.isEmpty()) {
        reuse.onInput(bytes);
        push(out, bytes);
      } else if (connection.isAtEnd()) {
        complete(out);
      }
    }

    private void send(ByteString bytes) {
      try {
        unsent = connection.send(bytes);
      } catch (IOException clientIsGone) {
        completeStage();
        return;
      }
      if (!unsent.isEmpty()) {
        return;
      }
      if (isClosed(in)) {
        completeStage();
      } else {
        pull(in);
      }
    }

    @Override
    public void postStop() {
      hasStopped = true;
      if (connection != null) {
        connection.close();
      }
    }
  }
}
