package aitta.server.cluster.control;

import aitta.api.text.Json;
import aitta.server.cluster.peer.message.ControlMessage.ControlRequest;
import aitta.server.cluster.peer.message.ControlMessage.ControlResponse;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A kind of administrative request. Its name and its codecs are part of the wire format.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the response
 */
public record Topic<Q, R>(String name, Topic.Codec<Q> request, Topic.Codec<R> response) {
  private static final Logger LOG = LoggerFactory.getLogger(Topic.class);

  /** A request or response without content. */
  public enum Empty {
    INSTANCE
  }

  /** Converts between a value and its document. The decoder throws if a document is malformed. */
  public record Codec<T>(Function<T, String> encoder, Function<String, T> decoder) {
    /** Sends a string as it is, without the quotes of JSON. */
    public static final Codec<String> TEXT = new Codec<>(text -> text, text -> text);

    public static <T> Codec<T> json(Class<T> type) {
      return new Codec<>(Json::text, text -> Objects.requireNonNull(Json.parse(text, type)));
    }

    /** Sends a fixed document, and accepts any. */
    public static Codec<Empty> empty(String document) {
      return new Codec<>(empty -> document, any -> Empty.INSTANCE);
    }

    /** Extends this codec with a document that stands for an absent value. */
    public Codec<Optional<T>> optional(String absent) {
      return new Codec<>(
          value -> value.map(encoder).orElse(absent),
          text -> text.equals(absent) ? Optional.empty() : Optional.of(decoder.apply(text)));
    }
  }

  public static <Q, R> Topic<Q, R> json(String name, Class<Q> request, Class<R> response) {
    return new Topic<>(name, Codec.json(request), Codec.json(response));
  }

  ControlRequest message(long id, Q value) {
    return new ControlRequest(id, name, request.encoder().apply(value));
  }

  /** Runs a handler on an encoded request. The stage fails if a codec or the handler does. */
  public CompletionStage<String> serve(String document, Function<Q, CompletionStage<R>> handler) {
    return CompletableFuture.completedStage(document)
        .thenApply(request.decoder())
        .thenCompose(handler)
        .thenApply(response.encoder());
  }

  /** Interprets a node's reply, which is null after a timeout. */
  public ControlOutcome<R> outcomeOf(PeerMessage.@Nullable PeerResponse reply) {
    if (reply instanceof ControlResponse sent) {
      try {
        return new ControlOutcome.Responded<>(response.decoder().apply(sent.document()));
      } catch (RuntimeException e) {
        LOG.error("A response to the administrative request '{}' is malformed", name, e);
        return new ControlOutcome.Failed<>("its response to '" + name + "' is malformed");
      }
    } else if (reply instanceof PeerMessage.Refused refused) {
      return switch (refused.reason()) {
        case NOT_UNDERSTOOD -> new ControlOutcome.Unsupported<>();
        case INTERNAL_ERROR -> new ControlOutcome.Failed<>(refused.detail());
        case OVERLOADED -> new ControlOutcome.NoResponse<>(); // A full queue dropped a message.
        default -> new ControlOutcome.Refused<>(refused.detail());
      };
    }
    return new ControlOutcome.NoResponse<>();
  }
}
