package aitta.server.frontend.connection;

import java.io.IOException;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.stage.AbstractInOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.util.ByteString;

/** Runs a protocol as a stage of a Pekko stream, so that Pekko's TLS stage can precede it. */
public final class StreamTransport extends GraphStageLogic implements Transport {
  private final Inlet<ByteString> in;
  private final Outlet<ByteString> out;
  private final AsyncCallback<Runnable> tasks = createAsyncCallback(Runnable::run);
  private final Protocol protocol;

  private StreamTransport(
      FlowShape<ByteString, ByteString> shape, Function<Transport, Protocol> factory) {
    super(shape);
    in = shape.in();
    out = shape.out();
    protocol = factory.apply(this);
    Handler handler = new Handler();
    setHandler(in, handler);
    setHandler(out, handler);
  }

  /**
   * Returns a flow from a client's bytes to the output of the protocol that {@code factory}
   * creates.
   */
  public static Flow<ByteString, ByteString, NotUsed> flow(Function<Transport, Protocol> factory) {
    FlowShape<ByteString, ByteString> ports =
        FlowShape.of(
            Inlet.create("StreamTransport.fromClient"), Outlet.create("StreamTransport.toClient"));
    return Flow.fromGraph(
        new GraphStage<FlowShape<ByteString, ByteString>>() {
          @Override
          public FlowShape<ByteString, ByteString> shape() {
            return ports;
          }

          @Override
          public GraphStageLogic createLogic(Attributes attributes) {
            return new StreamTransport(ports, factory);
          }
        });
  }

  @Override
  public void preStart() {
    setKeepGoing(true); // The protocol decides when it is done, even if both directions have ended.
    protocol.onOpened();
  }

  @Override
  public void postStop() {
    protocol.onClosed();
  }

  @Override
  public void requestInput() {
    tryPull(in);
  }

  @Override
  public void send(ByteString bytes) {
    push(out, bytes);
  }

  @Override
  public void execute(Runnable task) {
    tasks.invoke(task);
  }

  @Override
  public void close() {
    completeStage();
  }

  @Override
  public void abort() {
    failStage(new IOException("The node has aborted the connection."));
  }

  private final class Handler extends AbstractInOutHandler {
    @Override
    public void onPush() {
      protocol.onInput(grab(in));
    }

    @Override
    public void onUpstreamFinish() {
      protocol.onInputEnded();
    }

    @Override
    public void onPull() {
      protocol.onWritable();
    }

    @Override
    public void onDownstreamFinish(Throwable cause) {
      protocol.onOutputEnded();
    }
  }
}
