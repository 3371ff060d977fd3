package aitta.server.frontend.connection;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Terminated;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;
import scala.runtime.BoxedUnit;

/**
 * The stage between a connection actor of Pekko I/O and its protocol. It has at most one read and
 * one write pending, reports the traffic to the {@link ClientConnection}, and closes the socket
 * when asked to. It precedes TLS, so that the limits also cover the handshake.
 *
 * <p>To the protocol, a reset looks like the end of the input, so it still gets what was received.
 * The stage stops once the protocol has finished and the socket is closed.
 */
final class ConnectionGuard extends GraphStage<FlowShape<ByteString, ByteString>> {
  /** The stage reads this many bytes ahead, to notice a close that follows them. */
  private static final int READ_AHEAD = 32 << 10;

  /** Output is written in pieces of this many bytes, so that a slow reader's progress shows. */
  private static final int MAX_WRITE = 128 << 10;

  private enum Written implements Tcp.Event {
    INSTANCE
  }

  /** The state of one direction of the socket. */
  private enum Direction {
    READY,
    PENDING,
    ENDED
  }

  private final Inlet<ByteString> fromProtocol = Inlet.create("ConnectionGuard.fromProtocol");
  private final Outlet<ByteString> toProtocol = Outlet.create("ConnectionGuard.toProtocol");
  private final FlowShape<ByteString, ByteString> shape = FlowShape.of(fromProtocol, toProtocol);
  private final ClientConnection client;
  private final ActorRef socket;

  ConnectionGuard(ClientConnection client, ActorRef socket) {
    this.client = client;
    this.socket = socket;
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
    private ByteString unread = ByteString.emptyByteString();
    private ByteString unsent = ByteString.emptyByteString();
    private Direction input = Direction.READY;
    private Direction output = Direction.READY;

    Logic() {
      super(shape);
      Handler handler = new Handler();
      setHandler(fromProtocol, handler);
      setHandler(toProtocol, handler);
    }

    @Override
    public void preStart() {
      setKeepGoing(true);
      StageActor self =
          getStageActor(received -> {
            onSocketEvent(received._2());
            return BoxedUnit.UNIT;
          });
      self.watch(socket);
      send(TcpMessage.register(self.ref(), /* keepOpenOnPeerClosed= */ true, false));
      AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);
      client.closeRequested.thenRun(() -> inStage.invoke(this::close));
      client.headTimedOut.thenRun(() -> inStage.invoke(() -> complete(toProtocol)));
      passInput();
      passOutput();
    }

    private void onSocketEvent(Object event) {
      if (event instanceof Tcp.Received received && input != Direction.ENDED) {
        input = Direction.READY;
        // Compacting keeps a client that sends single bytes from costing an object for each.
        unread = unread.concat(received.data()).compact();
        client.firstInput.complete(null);
        passInput();
      } else if (event instanceof Written && output == Direction.PENDING) {
        output = Direction.READY;
        passOutput();
      } else if (event instanceof Tcp.ConnectionClosed) {
        endInput();
      } else if (event instanceof Terminated) {
        endInput();
        output = Direction.ENDED;
        client.reset.complete(null);
        passOutput();
        setKeepGoing(false);
      }
    }

    private void endInput() {
      if (input != Direction.ENDED) {
        input = Direction.ENDED;
        client.onInputEnded();
        passInput();
      }
    }

    private void passInput() {
      if (isClosed(toProtocol)) {
        // The client can finish writing, and then read its response.
        unread = ByteString.emptyByteString();
      } else if (isAvailable(toProtocol) && !unread.isEmpty()) {
        client.onInput(unread.size());
        push(toProtocol, unread);
        unread = ByteString.emptyByteString();
      }
      client.setReading(isAvailable(toProtocol));
      if (input == Direction.ENDED && unread.isEmpty()) {
        complete(toProtocol);
      } else if (input == Direction.READY && unread.size() < READ_AHEAD) {
        input = Direction.PENDING;
        send(TcpMessage.resumeReading());
      }
    }

    private void passOutput() {
      if (output == Direction.PENDING) {
        return;
      } else if (output == Direction.ENDED) {
        unsent = ByteString.emptyByteString();
      }
      client.setWriting(Math.min(MAX_WRITE, unsent.size()));
      if (!unsent.isEmpty()) {
        output = Direction.PENDING;
        send(TcpMessage.write(unsent.take(MAX_WRITE), Written.INSTANCE));
        unsent = unsent.drop(MAX_WRITE);
      } else if (isClosed(fromProtocol)) {
        close();
      } else if (!hasBeenPulled(fromProtocol)) {
        pull(fromProtocol);
      }
    }

    private void close() {
      if (output != Direction.ENDED) {
        send(TcpMessage.close());
      }
      if (output == Direction.PENDING) {
        send(TcpMessage.abort()); // Otherwise the close would wait for a client that does not read.
      }
      input = Direction.ENDED;
      output = Direction.ENDED;
      cancel(fromProtocol);
      complete(toProtocol);
    }

    private void send(Tcp.Command command) {
      socket.tell(command, stageActor().ref());
    }

    @Override
    public void postStop() {
      client.onClosed();
    }

    private final class Handler extends AbstractInOutHandler {
      @Override
      public void onPush() {
        unsent = grab(fromProtocol);
        client.firstOutput.complete(null);
        passOutput();
      }

      @Override
      public void onUpstreamFinish() {
        passOutput();
      }

      @Override
      public void onUpstreamFailure(Throwable failure) {
        passOutput();
      }

      @Override
      public void onPull() {
        passInput();
      }

      @Override
      public void onDownstreamFinish(Throwable cause) {
        passInput();
      }
    }
  }
}
