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
 * the connection when the stream completes.
 */
final class ConnectionStage extends GraphStage<FlowShape<ByteString, ByteString>> {
  private final ClientConnection connection;
  private final Inlet<ByteString> in = Inlet.create("ConnectionStage.toClient");
  private final Outlet<ByteString> out = Outlet.create("ConnectionStage.fromClient");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(in, out);

  ConnectionStage(ClientConnection connection) {
    this.connection = connection;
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
              send(grab(in));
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
              connection.discard();
            }
          });
    }

    @Override
    public void preStart() {
      setKeepGoing(true); // Stay alive until the socket has accepted the last bytes.
      AsyncCallback<Done> ready = createAsyncCallback(done -> resume());
      connection.open(() -> ready.invoke(Done.getInstance()));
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
      ByteString bytes = connection.take();
      if (!bytes.isEmpty()) {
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
      connection.close();
    }
  }
}
