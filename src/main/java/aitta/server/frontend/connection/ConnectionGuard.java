package aitta.server.frontend.connection;

import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BidiShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/**
 * The stage between a socket and its protocol. It reports the traffic to the {@link
 * ClientConnection}, and closes the socket when asked to. It precedes TLS, so that the limits also
 * cover the handshake.
 *
 * <p>To the protocol, a reset looks like the end of the input, so it still gets what was received.
 * The stage stops once the protocol has finished and Tcp has all its output.
 */
final class ConnectionGuard
    extends GraphStage<BidiShape<ByteString, ByteString, ByteString, ByteString>> {
  /** The stage reads this many bytes ahead, to notice a close that follows them. */
  private static final int READ_AHEAD = 32 << 10;

  /** Output is written in pieces of this many bytes, so that a slow reader's progress shows. */
  private static final int MAX_WRITE = 128 << 10;

  private final Inlet<ByteString> fromProtocol = Inlet.create("ConnectionGuard.fromProtocol");
  private final Outlet<ByteString> toSocket = Outlet.create("ConnectionGuard.toSocket");
  private final Inlet<ByteString> fromSocket = Inlet.create("ConnectionGuard.fromSocket");
  private final Outlet<ByteString> toProtocol = Outlet.create("ConnectionGuard.toProtocol");
  private final BidiShape<ByteString, ByteString, ByteString, ByteString> shape =
      BidiShape.of(fromProtocol, toSocket, fromSocket, toProtocol);
  private final ClientConnection client;

  ConnectionGuard(ClientConnection client) {
    this.client = client;
  }

  @Override
  public BidiShape<ByteString, ByteString, ByteString, ByteString> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends GraphStageLogic {
    private ByteString unread = ByteString.emptyByteString();
    private ByteString unsent = ByteString.emptyByteString();

    Logic() {
      super(shape);
      Input input = new Input();
      setHandler(fromSocket, input);
      setHandler(toProtocol, input);
      Output output = new Output();
      setHandler(fromProtocol, output);
      setHandler(toSocket, output);
    }

    @Override
    public void preStart() {
      AsyncCallback<Runnable> inStage = createAsyncCallback(Runnable::run);
      client.closeRequested.thenRun(() -> inStage.invoke(this::completeStage));
      client.headTimedOut.thenRun(() -> inStage.invoke(() -> complete(toProtocol)));
      pull(fromSocket);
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
      if (isClosed(fromSocket) && unread.isEmpty()) {
        complete(toProtocol);
      } else if (unread.size() < READ_AHEAD && !hasBeenPulled(fromSocket)) {
        tryPull(fromSocket);
      }
    }

    private void passOutput() {
      if (isClosed(toSocket)) {
        unsent = ByteString.emptyByteString();
      } else if (!isAvailable(toSocket)) {
        return;
      }
      client.setWriting(Math.min(MAX_WRITE, unsent.size()));
      if (!unsent.isEmpty()) {
        push(toSocket, unsent.take(MAX_WRITE));
        unsent = unsent.drop(MAX_WRITE);
      } else if (isClosed(fromProtocol)) {
        completeStage();
      } else if (!hasBeenPulled(fromProtocol)) {
        pull(fromProtocol);
      }
    }

    @Override
    public void postStop() {
      client.onClosed();
    }

    private final class Input extends AbstractInOutHandler {
      @Override
      public void onPush() {
        // Compacting keeps a client that sends single bytes from costing an object for each.
        unread = unread.concat(grab(fromSocket)).compact();
        passInput();
      }

      @Override
      public void onUpstreamFinish() {
        client.onInputEnded();
        passInput();
      }

      @Override
      public void onUpstreamFailure(Throwable reset) {
        onUpstreamFinish();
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

    private final class Output extends AbstractInOutHandler {
      @Override
      public void onPush() {
        unsent = grab(fromProtocol);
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
        passOutput();
      }

      @Override
      public void onDownstreamFinish(Throwable reset) {
        client.reset.complete(null);
        passOutput();
      }
    }
  }
}
